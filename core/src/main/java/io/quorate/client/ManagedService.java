// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.client.EventHubs;
import io.quorate.internal.connection.BootstrapAddresses;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which managed service a client is configured for, judged by its settings alone. */
final class ManagedService {
    static final String MECHANISM = "sasl.mechanism";
    static final String CLIENT_HANDLER = "sasl.client.callback.handler.class";
    static final String LOGIN_HANDLER = "sasl.login.callback.handler.class";
    static final String IAM_MECHANISM = "AWS_MSK_IAM";
    static final String IAM_PACKAGE = "software.amazon.msk.auth.iam.";

    private static final Pattern MSK_SERVERLESS =
            Pattern.compile(".+\\.kafka-serverless\\.[a-z0-9-]+\\.amazonaws\\.com(\\.cn)?\\.?");
    private static final Pattern ONE_BROKER = Pattern.compile("b-[0-9]+[.-].*|[0-9.]+|.*:.*");

    private final Function<String, @Nullable Object> settings;
    private final List<String> hosts;

    ManagedService(Function<String, @Nullable Object> settings) {
        this.settings = settings;
        Object servers = settings.apply("bootstrap.servers");
        Stream<?> addresses = servers instanceof Collection<?> list
                ? list.stream()
                : Stream.of(text(servers).split(",", -1));
        this.hosts = addresses
                .map(address -> BootstrapAddresses.parseEntry(text(address).toLowerCase(Locale.ROOT)))
                .flatMap(Optional::stream)
                .map(Endpoint::host)
                .toList();
    }

    /** Reads what was given: the effective value of a handler is null if its class cannot be loaded here. */
    static ManagedService of(EffectiveConfig config) {
        return new ManagedService(key -> config.isSupplied(key) ? config.given(key) : null);
    }

    boolean isEventHubs() {
        return anyHost(EventHubs.HOST);
    }

    boolean isMskServerless() {
        return anyHost(MSK_SERVERLESS);
    }

    boolean isMskIam() {
        return setting(MECHANISM).equals(IAM_MECHANISM)
                || setting(CLIENT_HANDLER).startsWith(IAM_PACKAGE)
                || setting(LOGIN_HANDLER).startsWith(IAM_PACKAGE);
    }

    /** Whether one bootstrap name stands for the whole service. An IP address, or b-1 of provisioned MSK, is one broker. */
    boolean hasOneEndpoint() {
        return isEventHubs() || isMskServerless() || (isMskIam() && !anyHost(ONE_BROKER));
    }

    /** The value as text; empty if it is not set. */
    String setting(String key) {
        return text(settings.apply(key));
    }

    private boolean anyHost(Pattern pattern) {
        return hosts.stream().anyMatch(pattern.asMatchPredicate());
    }

    private static String text(@Nullable Object value) {
        return value == null ? "" : Secrets.text(value).strip();
    }
}
