// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Asks Kafka's own authorizer about a fixed list of requests: one for each case that {@link RandomAcls} can tell apart. */
final class KafkaAuthorizer {
    private static final List<RequestContext> CLIENTS = new ArrayList<>();
    private static final List<Action> ACTIONS = new ArrayList<>();

    static {
        for (String user : List.of("a", "b", "other")) {
            for (String host : List.of("127.0.0.1", "127.0.0.2")) {
                InetAddress address = new InetSocketAddress(host, 0).getAddress();
                CLIENTS.add(new RequestContext(
                        new RequestHeader(ApiKeys.METADATA, (short) 1, "", 0),
                        "",
                        address,
                        new KafkaPrincipal("User", user),
                        new ListenerName("PLAINTEXT"),
                        SecurityProtocol.PLAINTEXT,
                        ClientInformation.EMPTY,
                        false));
            }
        }
        for (AclOperation operation :
                List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.ALTER)) {
            for (String topic : List.of("s", "sa", "sab", "sx", "t", "x")) {
                ACTIONS.add(action(operation, ResourceType.TOPIC, topic));
            }
            ACTIONS.add(action(operation, ResourceType.CLUSTER, "kafka-cluster"));
        }
    }

    private final StandardAuthorizer authorizer = new StandardAuthorizer();

    KafkaAuthorizer(boolean isOpenWithoutAcls) {
        authorizer.configure(Map.of("allow.everyone.if.no.acl.found", isOpenWithoutAcls));
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.completeInitialLoad();
    }

    private static Action action(AclOperation operation, ResourceType type, String name) {
        return new Action(operation, new ResourcePattern(type, name, PatternType.LITERAL), 1, false, false);
    }

    /** The numbers of the requests that are allowed. */
    BitSet allowed(Collection<AclBinding> acls) {
        Map<Uuid, StandardAcl> snapshot = new HashMap<>();
        acls.forEach(acl -> snapshot.put(new Uuid(1, snapshot.size()), StandardAcl.fromAclBinding(acl)));
        authorizer.loadSnapshot(snapshot);
        BitSet allowed = new BitSet();
        int request = 0;
        for (RequestContext client : CLIENTS) {
            for (AuthorizationResult result : authorizer.authorize(client, ACTIONS)) {
                allowed.set(request++, result == AuthorizationResult.ALLOWED);
            }
        }
        return allowed;
    }

    static List<String> describe(BitSet requests) {
        return requests.stream()
                .mapToObj(request -> {
                    RequestContext client = CLIENTS.get(request / ACTIONS.size());
                    Action action = ACTIONS.get(request % ACTIONS.size());
                    return client.principal() + client.clientAddress().toString() + " " + action.operation() + " "
                            + action.resourcePattern().name();
                })
                .toList();
    }
}
