// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.QuotaType;

/** Asks the quota manager of Kafka's brokers which limit a client has, and with whom it shares it. */
final class KafkaQuotas {
    private final ClientQuotaManager manager = new ClientQuotaManager(
            new ClientQuotaManagerConfig(), new Metrics(), QuotaType.PRODUCE, Time.SYSTEM, "oracle-");
    private final Map<Map<String, Optional<String>>, Double> limits = new HashMap<>();

    /** Clients with equal tags share the limit; an empty tag matches all. */
    record Effective(double limit, Map<String, String> tags) {
        boolean isTighterThan(Effective old) {
            if (limit >= Long.MAX_VALUE || old.limit >= Long.MAX_VALUE) {
                return limit < old.limit;
            }
            return limit < old.limit || tags.keySet().stream().anyMatch(tag -> isShared(tag) && !old.isShared(tag));
        }

        private boolean isShared(String tag) {
            return "".equals(tags.get(tag));
        }
    }

    KafkaQuotas() {
        // Its thread only releases throttled connections.
        manager.shutdown();
    }

    void load(Map<Map<String, Optional<String>>, Double> wanted) {
        Map.copyOf(limits).keySet().forEach(entity -> set(entity, Optional.empty()));
        wanted.forEach((entity, limit) -> set(entity, Optional.of(limit)));
    }

    void set(Map<String, Optional<String>> entity, Optional<Double> limit) {
        limit.ifPresentOrElse(value -> limits.put(entity, value), () -> limits.remove(entity));
        manager.updateQuota(
                Optional.ofNullable(entity.get("user"))
                        .map(name -> name.<ConfigEntity>map(ClientQuotaManager.UserEntity::new)
                                .orElse(ClientQuotaManager.DEFAULT_USER_ENTITY)),
                Optional.ofNullable(entity.get("client-id"))
                        .map(name -> name.<ConfigEntity>map(ClientQuotaManager.ClientIdEntity::new)
                                .orElse(ClientQuotaManager.DEFAULT_USER_CLIENT_ID)),
                limit.map(Quota::upperBound));
    }

    Effective of(String user, String clientId) {
        Session session = new Session(new KafkaPrincipal("User", user), java.net.InetAddress.getLoopbackAddress());
        return new Effective(
                manager.quota(user, clientId).bound(),
                manager.getOrCreateQuotaSensors(session, clientId).metricTags());
    }
}
