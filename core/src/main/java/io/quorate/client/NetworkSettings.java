// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * Adds the settings that all presets share: the bootstrap addresses, the client id, and the settings for reconnects and metadata refreshes.
 */
final class NetworkSettings {
    static final String MEASURED = "measured, docs/benchmarks.md";

    private static final String AZURE = "Azure Event Hubs: idle connections are dropped after 240 s";

    private NetworkSettings() {}

    static ClientConfig.Builder preset(ClientRole role, ClientGoal goal, String bootstrapServers, String clientId) {
        ClientConfig.Builder builder = new ClientConfig.Builder(role, goal)
                .set(
                        "bootstrap.servers",
                        bootstrapServers,
                        "initial brokers; ideally three, in three racks",
                        "the caller");
        return withClientIdAndReconnects(builder, clientId);
    }

    static ClientConfig.Builder withClientIdAndReconnects(ClientConfig.Builder builder, String clientId) {
        if (clientId.isBlank()) {
            throw new IllegalArgumentException(
                    "client.id must not be blank: it identifies the client in quotas, logs and metrics");
        }
        return builder.set("client.id", clientId, "identifies the client in quotas, logs and metrics", "the caller")
                .set(
                        "metadata.recovery.strategy",
                        "rebootstrap",
                        "reconnects even if all brokers change their addresses",
                        "KIP-899")
                .set("reconnect.backoff.ms", 50, "the first reconnect is quick", MEASURED)
                .set(
                        "reconnect.backoff.max.ms",
                        1_000,
                        "a restarted broker is found within a second; 10000 delayed failover by 3 s",
                        MEASURED)
                .set("retry.backoff.ms", 50, "a new leader is found soon after its election", MEASURED)
                .set("retry.backoff.max.ms", 500, "failover completes half a second sooner", MEASURED)
                .set(
                        "socket.connection.setup.timeout.ms",
                        5_000,
                        "gives up on an address that drops packets",
                        "our choice");
    }

    static void add(ClientConfig.Builder builder, ClientRole role, ClientNetwork network) {
        if (network == ClientNetwork.CLOUD) {
            builder.set("metadata.max.age.ms", 180_000, "keeps connections in use", AZURE)
                    .set("connections.max.idle.ms", 180_000, "closes a connection before the gateway drops it", AZURE);
        }
        if (role == ClientRole.CONSUMER || role == ClientRole.STREAMS) {
            // A broker that is cut off from its cluster answers fetches without records or errors, so nothing else
            // triggers a refresh. Streams gets the plain key, because a prefixed one would hide the caller's.
            builder.set(
                    "metadata.max.age.ms", 30_000, "leaves a broker that is cut off from its cluster", "our choice");
        }
        if (network == ClientNetwork.KUBERNETES) {
            builder.set(
                    "metadata.recovery.rebootstrap.trigger.ms",
                    60_000,
                    "rebootstraps after one minute without a response instead of five",
                    "KIP-1102; the minute is our choice");
        }
    }
}
