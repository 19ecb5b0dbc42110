// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.claim.ClaimException;
import io.quorate.claim.Claims;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.migration.state.MigrationSigns;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/** Records the calls of a run to a simulated cluster, and makes some of them fail in the way that the real gateway reports it. */
final class FaultyCalls {
    static final String ACL = "Missing ACL: the simulated one";
    static final Set<String> WRITES = Set.of("changeFeature", "setClusterMinIsr", "electPreferredLeaders");

    final List<String> calls = new ArrayList<>();
    private final SimulatedCluster cluster;
    private int faultAt = Integer.MAX_VALUE;
    private boolean isLogin;
    private Part part = Part.REQUEST;
    private Gap.Category kind = Gap.Category.UNREACHABLE;

    /** When the first call failed, and how many rounds of stops there had been. */
    long failedAt = -1;

    int roundsBefore;

    /** What fails: a whole call, or one of the requests of an observation. */
    enum Part {
        REQUEST,
        RESPONSE,
        TOPICS,
        CONFIGS,
        QUORUM,
        REASSIGNMENTS,
        FEATURES;

        static List<Part> of(String call) {
            return switch (call) {
                case "observe" -> List.of(REQUEST, TOPICS, CONFIGS, QUORUM, REASSIGNMENTS, FEATURES);
                case "observeReplicas" -> List.of(REQUEST, TOPICS, QUORUM);
                case "observeQuorum" -> List.of(REQUEST, QUORUM);
                case "observeVisibility" -> List.of(REQUEST, TOPICS);
                default -> WRITES.contains(call) ? List.of(REQUEST, RESPONSE) : List.of(REQUEST);
            };
        }
    }

    FaultyCalls(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void timeOut(int index, Part failing) {
        faultAt = index;
        part = failing;
    }

    /** Denies this call, and every later one of its kind. */
    void denyFrom(int index, Part failing) {
        timeOut(index, failing);
        kind = Gap.Category.DENIED;
    }

    /** Makes {@link #failure} a failed login. */
    void failLogins() {
        isLogin = true;
    }

    void reset() {
        calls.clear();
        faultAt = Integer.MAX_VALUE;
    }

    ClusterGateway gateway() {
        return (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                    // The claims of a recovery are only announced, which cannot fail.
                    boolean recovers = method.getName().equals("claim") && arguments[0] == Claims.Work.RECOVER;
                    if (recovers || !fails(method.getName())) {
                        return method.invoke(cluster, arguments);
                    }
                    Object response = part == Part.REQUEST ? null : method.invoke(cluster, arguments);
                    return response instanceof ClusterState state
                            ? withGap(state)
                            : failure(method.getName(), arguments);
                });
    }

    MigrationAccess access(SimulatedMigration migration) {
        return new MigrationAccess(
                brokers -> fails("signs")
                        ? new MigrationSigns(
                                Map.of(),
                                Map.of(),
                                OptionalInt.empty(),
                                Optional.empty(),
                                List.of(RunProblems.unread("", gap())))
                        : migration.signs(brokers),
                () -> fails("quorum")
                        ? Observed.unavailable(gap())
                        : cluster.observe().quorum(),
                migration,
                SimulatedDetails.NONE);
    }

    private boolean fails(String call) {
        int index = calls.size();
        calls.add(call);
        if (index == faultAt) {
            failedAt = cluster.nanos();
            roundsBefore = cluster.rounds.size();
            if (kind == Gap.Category.UNREACHABLE) {
                cluster.sleep(Duration.ofSeconds(10));
            }
            return true;
        }
        return kind == Gap.Category.DENIED
                && index > faultAt
                && (call.equals(calls.get(faultAt))
                        || (call.startsWith("observe")
                                && calls.get(faultAt).startsWith("observe")
                                && Part.of(call).contains(part)));
    }

    Object failure(String call, Object[] arguments) throws ReflectiveOperationException {
        if (call.startsWith("observe")) {
            var constructor = ClusterObservationException.class.getDeclaredConstructor(Gap.class, Throwable.class);
            constructor.setAccessible(true);
            throw constructor.newInstance(gap(), error());
        }
        if (call.equals("claim")) {
            var constructor =
                    ClaimException.class.getDeclaredConstructor(String.class, List.class, List.class, Optional.class);
            constructor.setAccessible(true);
            throw constructor.newInstance(
                    "Could not claim: " + gap().cause(), List.of(gap()), List.of(), Optional.of(gap()));
        }
        return switch (call) {
            case "answers", "acceptsNewLogin" -> false;
            case "loginFailure" -> Optional.of(gap().withMessage(gap().cause())).filter(_ -> isLogin);
            case "denial", "logSizes" -> Optional.empty();
            case "versions" -> Map.of();
            case "finalizedFeatures", "minIsrDefaults", "ignoredDefaults", "brokerSettings", "groups" ->
                Observed.unavailable(gap());
            case "electPreferredLeaders" ->
                ((Set<?>) arguments[0]).stream().collect(Collectors.toMap(key -> key, key -> error()));
            default -> throw error();
        };
    }

    private ClusterState withGap(ClusterState state) {
        ClusterState.Builder builder = state.toBuilder();
        return (switch (part) {
                    case TOPICS ->
                        builder.topics(Observed.unavailable(gap())).topicVisibility(TopicVisibility.unknown(gap()));
                    case CONFIGS -> builder.topicConfigs(Observed.unavailable(gap()));
                    case QUORUM -> builder.quorum(Observed.unavailable(gap()));
                    case REASSIGNMENTS -> builder.reassignments(Observed.unavailable(gap()));
                    case FEATURES -> builder.features(Observed.unavailable(gap()));
                    case REQUEST, RESPONSE -> throw new IllegalStateException("Not a section: " + part);
                })
                .build();
    }

    private Gap gap() {
        return isLogin
                ? AdminErrors.gap("a simulated call", error())
                : new Gap("a simulated call", kind, error().toString());
    }

    private KafkaException error() {
        if (isLogin) {
            return new SaslAuthenticationException("The token has expired");
        }
        return kind == Gap.Category.DENIED
                ? new ClusterAuthorizationException(ACL)
                : new TimeoutException("Timed out.");
    }
}
