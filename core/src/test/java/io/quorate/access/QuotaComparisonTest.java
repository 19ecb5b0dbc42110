// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.backup.QuotaBackup;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotaComparisonTest {
    private static final String BYTES = "producer_byte_rate";
    private static final String CONNECTIONS = "connection_creation_rate";

    @Test
    void aFirstQuotaNeedsConsent() {
        AccessReport report = compare(quota("user=<default>", BYTES, 1000));

        assertThat(report.describe()).contains("AVAILABILITY", "clients without a quota would get 1000.0");
        assertThat(report.plan(Mode.RECONCILE, Set.of(), Caller.unknown()).steps())
                .isEmpty();
    }

    @Test
    void aQuotaAboveTheDefaultIsCreatedWithoutConsent() {
        AccessReport report = compare(quota("user=shop", BYTES, 200), quota("user=<default>", BYTES, 100));

        assertThat(report.plan(Mode.CREATE_MISSING, Set.of(), Caller.unknown()).steps())
                .hasSize(1);
    }

    @Test
    void anAddressFallsBackToTheDefaultAddress() {
        QuotaBackup all = quota("ip=<default>", CONNECTIONS, 10);

        assertThat(kind(quota("ip=127.0.0.1", CONNECTIONS, 20), all)).isEqualTo(Kind.MISSING_LIMIT);
        assertThat(kind(quota("ip=::1", CONNECTIONS, 5), all)).isEqualTo(Kind.MISSING_LOWER_LIMIT);
    }

    @Test
    void aRemovalThatExposesALowerDefaultNeedsBothConsents() {
        AccessReport report = AccessPolicy.builder()
                .owned(Ownership.of("shop"))
                .build()
                .validate(state(quota("user=shop", BYTES, 200), quota("user=<default>", BYTES, 100)));
        AccessConsent owner = new AccessConsent("quota of user shop", Risk.UNKNOWN_OWNER);
        AccessConsent availability = new AccessConsent("quota of user shop", Risk.AVAILABILITY);

        assertThat(report.plan(Mode.RECONCILE, Set.of(owner), Caller.unknown()).describe())
                .contains("consent to AVAILABILITY is required for");
        assertThat(report.plan(Mode.RECONCILE, Set.of(availability), Caller.unknown())
                        .describe())
                .contains("consent to UNKNOWN_OWNER is required for");
        assertThat(report.plan(Mode.RECONCILE, Set.of(owner, availability), Caller.unknown())
                        .steps())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "client-id=app, user=<default>, producer_byte_rate, 1",
        "client-id=app, user=<default> client-id=<default>, producer_byte_rate, 1",
        "user=<default>, client-id=app, producer_byte_rate, 1",
        "client-id=app, user=<default>, consumer_byte_rate, 0",
        "client-id=app, user=shop, producer_byte_rate, 0",
        "client-id=app, client-id=<default>, producer_byte_rate, 0",
        "user=<default>, user=shop, producer_byte_rate, 0",
        "user=<default> client-id=app, user=<default>, producer_byte_rate, 0"
    })
    void aPlanWarnsIfTheDefaultUserOverridesAClientId(String declared, String existing, String key, int warnings) {
        QuotaBackup quota = quota(declared, BYTES, 100);
        AccessChanges changes = compare(quota, quota(existing, key, 200))
                .plan(Mode.RECONCILE, Set.of(new AccessConsent(quota.subject(), Risk.AVAILABILITY)), Caller.unknown());

        assertThat(changes.steps()).hasSize(1);
        assertThat(changes.findings()).hasSize(warnings);
        assertThat(changes.describe().contains("client-id app will have no effect"))
                .isEqualTo(warnings > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "user=a, connection_creation_rate, 5, can only have producer_byte_rate",
        "user=a, producer_bytes, 5, can only have producer_byte_rate",
        "user=a, producer_byte_rate, 0, greater than 0",
        "user=a, producer_byte_rate, 1.5, an integer",
        "user=a, consumer_byte_rate, 1e19, an integer",
        "user=, producer_byte_rate, 5, must not be empty",
        "group=a, producer_byte_rate, 5, a quota applies to",
        "user=a ip=127.0.0.1, connection_creation_rate, 5, a quota applies to",
        "ip=127.0.0.1, producer_byte_rate, 5, can only have connection_creation_rate",
        "ip=127.0.0.1, connection_creation_rate, 3e9, at most 2147483647",
        "ip=127.0.0.0/8, connection_creation_rate, 5, a single IP address",
        "ip=127.0.0.256, connection_creation_rate, 5, a single IP address"
    })
    void whatBrokersRejectIsNotPlanned(String entity, String key, double limit, String reason) {
        QuotaBackup quota = quota(entity, key, limit);

        AccessChanges changes = compare(quota)
                .plan(Mode.RECONCILE, Set.of(new AccessConsent(quota.subject(), Risk.AVAILABILITY)), Caller.unknown());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("brokers would reject", reason);
        assertThat(compare(quota, quota).drifts())
                .as("where older brokers have accepted it")
                .isEmpty();
    }

    private static Kind kind(QuotaBackup declared, QuotaBackup... existing) {
        return compare(declared, existing).drifts().getFirst().kind();
    }

    private static AccessReport compare(QuotaBackup declared, QuotaBackup... existing) {
        return AccessPolicy.builder().quota(declared).build().validate(state(existing));
    }

    private static AccessState state(QuotaBackup... quotas) {
        return Seen.state(List.of(), List.of(quotas), AccessState.WithoutAcls.DENIED);
    }

    private static QuotaBackup quota(String entity, String key, double limit) {
        Map<String, Optional<String>> names = new HashMap<>();
        for (String part : entity.split(" ", -1)) {
            String[] typeAndName = part.split("=", -1);
            names.put(typeAndName[0], Optional.of(typeAndName[1]).filter(name -> !name.equals("<default>")));
        }
        return new QuotaBackup(names, Map.of(key, limit));
    }
}
