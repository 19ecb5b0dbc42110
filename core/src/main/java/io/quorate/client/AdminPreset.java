// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/** Presets for admin clients. Use separate clients for operations and monitoring, so that neither blocks the other. */
public final class AdminPreset {
    private AdminPreset() {}

    /**
     * Returns settings for administrative changes, with timeouts that allow for a slow broker or an election.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder operations(String bootstrapServers, String clientId) {
        return NetworkSettings.preset(ClientRole.ADMIN, ClientGoal.OPERATIONS, bootstrapServers, clientId)
                .set("default.api.timeout.ms", 60_000, "a change may have to wait for an election", "Kafka's default")
                .set("request.timeout.ms", 30_000, "a busy controller may respond slowly", "Kafka's default");
    }

    /**
     * Returns settings for frequent polling: an unresponsive broker delays a poll by 10 s at most.
     *
     * @param bootstrapServers comma-separated {@code host:port} addresses, ideally one broker in each rack
     * @param clientId the name in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder monitoring(String bootstrapServers, String clientId) {
        return withPollingTimeouts(
                NetworkSettings.preset(ClientRole.ADMIN, ClientGoal.MONITORING, bootstrapServers, clientId));
    }

    /**
     * Returns settings for polling the controllers directly, even while no broker responds. Needs Kafka 3.7 or later (KIP-919).
     *
     * @param bootstrapControllers comma-separated {@code host:port} addresses of controllers
     * @param clientId the name in quotas, logs and metrics
     * @return a builder with the settings of the preset, which you can override
     */
    public static ClientConfig.Builder monitoringOfControllers(String bootstrapControllers, String clientId) {
        ClientConfig.Builder builder = new ClientConfig.Builder(ClientRole.ADMIN, ClientGoal.MONITORING)
                .set("bootstrap.controllers", bootstrapControllers, "connects directly to the controllers", "KIP-919");
        return withPollingTimeouts(NetworkSettings.withClientIdAndReconnects(builder, clientId));
    }

    private static ClientConfig.Builder withPollingTimeouts(ClientConfig.Builder builder) {
        return builder.set(
                        "default.api.timeout.ms",
                        10_000,
                        "an unresponsive broker does not delay a poll for long",
                        "our choice")
                .set("request.timeout.ms", 5_000, "leaves time for a retry", "our choice");
    }
}
