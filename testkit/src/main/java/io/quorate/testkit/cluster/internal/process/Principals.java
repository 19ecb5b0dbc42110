// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Membership;
import io.quorate.testkit.security.internal.ClusterSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Implements {@code TestCluster.principal} and {@code renewCertificates} for a cluster of processes, and waits until the brokers have the
 * change.
 */
final class Principals {
    private static final Duration AT_MOST = Duration.ofSeconds(20);
    private static final int ITERATIONS = 4096;

    private final Optional<ClusterSecurity> security;
    private final Membership membership;
    private final String clientListener;

    Principals(Optional<ClusterSecurity> security, Membership membership, String clientListener) {
        this.security = security;
        this.membership = membership;
        this.clientListener = clientListener;
    }

    /** Creates the principal unless it exists, waits until all the brokers accept it, and returns its client security properties. */
    Map<String, Object> add(String name, Admin admin, List<ProcessNode> brokers) {
        ClusterSecurity clusterSecurity =
                security.orElseThrow(() -> new IllegalStateException("Cannot create principal " + name
                        + ": the cluster has no authentication. Build it with security(...)."));
        String password = clusterSecurity.add(name);
        if (clusterSecurity.keepsUsersInMetadata()) {
            storeScramUser(admin, name, password);
        }
        Map<String, Object> identity = clusterSecurity.clientConfig(name);
        membership.awaitLoginAccepted(brokers, identity);
        return identity;
    }

    void renewCertificates(Admin admin, List<ProcessNode> brokers) {
        ClusterSecurity clusterSecurity = security.orElseThrow(() -> new IllegalStateException(
                "Cannot renew certificates: the cluster does not use TLS. Build it with security(Security.tls())."));
        Path keyStore = clusterSecurity.renewNodeCertificate();
        brokers.forEach(node -> reloadKeyStore(admin, node.nodeId(), clientListener, keyStore));
        membership.awaitNewCertificate(brokers, clusterSecurity);
    }

    private static void storeScramUser(Admin admin, String name, String password) {
        ScramCredentialInfo kind = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, ITERATIONS);
        await(
                "Cannot store the SCRAM credentials of " + name,
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(name, kind, password)))
                        .all());
    }

    /** Setting the key store's location makes a broker reload the file, even if the location is unchanged (KIP-226). */
    private static void reloadKeyStore(Admin admin, int brokerId, String listener, Path keyStore) {
        ConfigEntry location = new ConfigEntry(
                "listener.name." + listener.toLowerCase(Locale.ROOT) + ".ssl.keystore.location", keyStore.toString());
        await(
                "Cannot reload the key store of broker " + brokerId,
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId)),
                                List.of(new AlterConfigOp(location, AlterConfigOp.OpType.SET))))
                        .all());
    }

    private static void await(String failureMessage, KafkaFuture<Void> answer) {
        try {
            answer.get(AT_MOST.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new TestClusterException(failureMessage + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException(failureMessage + ": interrupted", e);
        }
    }
}
