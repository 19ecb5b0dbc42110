// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.plan.UpgradePlan;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A plan of format 2, which a released version wrote without the value of its secret. */
class ReleasedSecretPlanTest {
    @Test
    void isThePlanThatItWasOnceTheSecretIsGiven() throws IOException {
        ReleasedFile file = ReleasedFile.of("c83581d/upgrade-plan-2.json");
        Map<String, String> secrets = Map.of("ssl.truststore.password", "sample-only");
        try (InputStream in = Files.newInputStream(file.path())) {
            UpgradePlan plan = UpgradePlanJson.read(in, secrets);
            ByteArrayOutputStream again = new ByteArrayOutputStream();
            UpgradePlanJson.write(plan, again);

            ReleasedFile.assertWhole(file.text(), again.toString(StandardCharsets.UTF_8));
            assertThat(plan.isExecutable()).isTrue();
            assertThat(plan.request().change().set()).isEqualTo(secrets);
            assertThat(plan.rolls()).singleElement().satisfies(roll -> {
                assertThat(roll.change().set()).isEqualTo(secrets);
                assertThat(roll.waves())
                        .map(wave -> List.copyOf(wave.nodeIds()))
                        .containsExactly(List.of(2), List.of(3), List.of(1));
            });
        }
    }

    @Test
    void opensWithAMisplacedSecretThatANewChangeRefuses() throws IOException {
        String misplaced = "${STORE_PASSWORD:-sample-only}";
        String stored = ReleasedFile.of("c83581d/upgrade-plan-2.json").text().replace("[hidden]", misplaced);

        UpgradePlan plan =
                UpgradePlanJson.read(new ByteArrayInputStream(stored.getBytes(StandardCharsets.UTF_8)), Map.of());

        assertThat(plan.request().change().set()).containsExactly(Map.entry("ssl.truststore.password", misplaced));
        assertThat(plan.change(plan.rolls().getFirst(), 1).set()).containsValue(misplaced);
    }
}
