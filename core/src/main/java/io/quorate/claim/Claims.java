// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Quorums;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.claim.ClaimLog;
import io.quorate.internal.claim.CompactedTopic;
import io.quorate.internal.claim.Lease;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.file.FileLease;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages claims: expiring locks that prevent conflicting operations by different tools. A <em>run</em> is a reassignment, durability
 * change, broker unregistration, restart or upgrade that Quorate performs. After {@link #enable()}, each run claims the nodes that it works
 * on. Your code can take claims too. Whoever takes a claim is its <em>holder</em>. Runs and {@code RestartSafety} (the check of whether
 * nodes can be stopped) respect the claims of other holders.
 *
 * <p>Claims are records in the topic {@value Claim#TOPIC}. A holder renews its claim six times per expiry period, and at least every 5 s.
 * When you take a claim, the clock of the topic's leader determines whether other claims have expired. When you only read claims,
 * a claim has expired once both the local clock and that of the active controller say so. With ZooKeeper, or if the quorum cannot be
 * read, the local clock decides.
 *
 * <p>To use claims, connect with {@code Quorate.connect}. The principal needs {@code READ} on the topic. Taking or revoking a claim also
 * needs {@code WRITE}.
 *
 * <p>Immutable and thread-safe: each method that changes a setting returns a copy. Use {@code Quorate.withClaims} to make runs use that
 * copy.
 *
 * <p>A restart waits for a claim on any node before it stops one. To start a node that is down, it waits only for a claim on that node, and
 * for none if the run itself has left the node down. A restart that has lost its claim still starts the node that it has stopped.
 */
public final class Claims implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

    private static final String SUBJECT = "claims";

    private final AdminCalls calls;
    private final @Nullable ClaimLog log;
    private final @Nullable String holder;
    private final Duration expiry;
    private final List<HeldClaim> parents;
    private final boolean ignoresUnreadable;

    private Claims(
            AdminCalls calls,
            @Nullable ClaimLog log,
            @Nullable String holder,
            Duration expiry,
            List<HeldClaim> parents,
            boolean ignoresUnreadable) {
        this.calls = calls;
        this.log = log;
        this.holder = holder;
        this.expiry = expiry;
        this.parents = parents;
        this.ignoresUnreadable = ignoresUnreadable;
    }

    /**
     * For Quorate's own use. Call {@code quorate.claims()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param settings its client settings, if it has any
     */
    public Claims(FeatureContext context, @Nullable Map<String, ?> settings) {
        this(
                context.calls(),
                settings == null ? null : new ClaimLog(settings, Claim.TOPIC, "", context.callTimeout()),
                null,
                Lease.DEFAULT_EXPIRY,
                List.of(),
                false);
    }

    /**
     * {@return a copy whose claims use the given holder name} The default name consists of the process id and the host.
     * @param name a human-readable holder name. Using the same name for two claims does not prevent a conflict between them
     */
    public Claims heldBy(String name) {
        return new Claims(calls, log, notBlank("holder", name), expiry, parents, ignoresUnreadable);
    }

    /**
     * {@return a copy whose claims expire this long after their last renewal; the default is 30 s}
     * @param duration the expiry period, from 3 s to 30 days. Keep it well above the time that Kafka needs to replace a dead leader
     */
    public Claims expiringAfter(Duration duration) {
        return new Claims(calls, log, holder, Lease.requireValidExpiry(duration), parents, ignoresUnreadable);
    }

    /**
     * {@return a copy for work that you do while you hold the given claim} The given claim becomes the parent of every claim taken through
     * the copy. A child does not conflict with its parent or the parent's ancestors, so your own claim does not block your work. If the
     * parent is lost, its children are lost too.
     * @param claim a claim that the caller holds
     */
    public Claims under(HeldClaim claim) {
        List<HeldClaim> all = Stream.concat(parents.stream(), Stream.of(claim)).toList();
        return new Claims(calls, log, holder, expiry, all, ignoresUnreadable);
    }

    /**
     * {@return a copy that lets runs and {@code RestartSafety} proceed even if claims cannot be read or written} Use this method when you
     * need a run to repair the cluster during an outage. Claims that can be read are still respected. Make sure that no other tool is
     * operating on the cluster.
     */
    public Claims ignoringUnreadable() {
        return new Claims(calls, log, holder, expiry, parents, true);
    }

    /**
     * Enables claims on the cluster by creating the claims topic, with up to three replicas. Idempotent. Runs that have already begun do
     * not notice that claims are now enabled. To disable claims, stop all holders and delete the topic. Needs {@code CREATE} and
     * {@code DESCRIBE_CONFIGS} on the topic.
     *
     * <p>If an earlier Quorate release created the topic, this method adds any missing configs, such as
     * {@code unclean.leader.election.enable=false}. If the principal lacks {@code ALTER_CONFIGS}, a warning is logged instead.
     *
     * <p>The replicas are on brokers that are online and not cordoned at the time of this call, so the topic may get too few. A principal
     * that may describe neither the topic nor the cluster cannot notice that claims are enabled.
     *
     * @throws ClaimException if the topic could not be created, or exists and is not compacted
     */
    public void enable() {
        String policy = callOrThrowClaimException("enable claims", () -> {
            CompactedTopic compacted = new CompactedTopic(calls, Claim.TOPIC, Time.system());
            String found = compacted.ensureExists();
            if (found.equals(CompactedTopic.COMPACT)) {
                compacted.pinMissingConfigs();
            }
            var wait = Poller.every(Duration.ofMillis(100), Time.system())
                    .timeout(calls.callTimeout())
                    .inARow(3)
                    .until(
                            "topic " + Claim.TOPIC,
                            () -> describeClaimsTopic().isPresent() && observe().isComplete(),
                            ready -> ready);
            if (!wait.last() && found.equals(CompactedTopic.COMPACT)) {
                LOG.warn(
                        "Topic {} exists, but its claims could not be read within {}. Check that observe() is complete before you start a run.",
                        Claim.TOPIC,
                        Text.duration(calls.callTimeout()));
            }
            return found;
        });
        if (!policy.equals(CompactedTopic.COMPACT)) {
            throw new ClaimException(Reason.of(
                    Problem.Kind.INVALID,
                    new Subject.Topic(Claim.TOPIC),
                    "Could not enable claims: topic " + Claim.TOPIC + " has cleanup.policy=" + policy
                            + ". Set it to compact."));
        }
    }

    /**
     * {@return the live claims, oldest first, except the claims that were passed to {@link #under}} The list is empty if claims are
     * disabled. If Quorate cannot determine whether claims are enabled, the result is unavailable (it has no list).
     */
    public Observed<List<Claim>> observe() {
        return observe(Time.system(), this::readControllerTime);
    }

    /** Takes the clocks, so that a test can let them differ. */
    Observed<List<Claim>> observe(Time local, Supplier<Optional<Instant>> controllerTime) {
        try {
            // If it is unknown whether the topic exists, runs proceed, so that they need no ACL. This method reports a
            // gap instead, because "unknown" must not be read as "no claims".
            var found = describeClaimsTopic(
                    state -> state.usesClaims() || state.topicVisibility().status() == TopicVisibility.Status.UNKNOWN);
            return Observed.present(
                    found
                            .map(topic -> readLiveClaims(followClaimLog(topic), local, controllerTime))
                            .orElse(List.of())
                            .stream()
                            .filter(this::isForeign)
                            .toList());
        } catch (KafkaException e) {
            Gap gap = AdminErrors.gap(SUBJECT, calls.explain(e));
            return Observed.unavailable(
                    ignoresUnreadable ? new Gap(Gap.Category.NOT_ASKED, gap.reason(), gap.diagnosis(), false) : gap);
        }
    }

    /**
     * {@return the given state with the cluster's claims added} No request is sent unless the state shows that claims are enabled.
     * @param state the observed cluster state
     */
    public ClusterState addTo(ClusterState state) {
        if (!state.usesClaims()) {
            return state;
        }
        // A quorum that has just failed to answer would cost another timeout.
        boolean mayAnswer = state.quorum().gaps().stream().allMatch(gap -> gap.category() == Gap.Category.NOT_ASKED);
        return state.toBuilder()
                .claims(mayAnswer ? observe() : observe(Time.system(), Optional::empty))
                .build();
    }

    /**
     * The brokers' clocks set the expiry, and the local one may be ahead of them. A reader cannot ask a broker for its time without a write,
     * so it asks the active controller, but only if a claim seems to have expired.
     */
    private static List<Claim> readLiveClaims(ClaimLog log, Time local, Supplier<Optional<Instant>> controllerTime) {
        Instant now = local.now();
        List<Claim> unreleased = log.readClaimsLiveAt(Instant.MIN);
        if (unreleased.stream().allMatch(claim -> claim.expires().isAfter(now))) {
            return unreleased;
        }
        // The log is read again, because a claim may have been renewed while the controller was asked.
        return log.readClaimsLiveAt(controllerTime.get().filter(now::isAfter).orElse(now));
    }

    Optional<Instant> readControllerTime() {
        return calls.cluster()
                .describeQuorum()
                .observed("quorum")
                .value()
                .flatMap(info -> Quorums.toMetadataQuorum(info, Map.of()).leaderTime());
    }

    /**
     * Claims the whole cluster, for example for a maintenance window. While the claim is held, no other tool starts a reassignment or
     * restart.
     *
     * @param purpose a human-readable reason for the claim
     * @return the claim, which the caller closes
     * @throws ClaimException if a node is already claimed, claims are unreadable, or claims are not enabled
     */
    public HeldClaim takeCluster(String purpose) {
        return take(newClaim(Set.of(), purpose));
    }

    /**
     * Claims the given nodes, for example to replace a disk. While the claim is held, no other tool unregisters these nodes or moves their
     * replicas. Other tools also cannot restart any node of the cluster.
     *
     * @param nodeIds the ids of the nodes to claim; at least one
     * @param purpose a human-readable reason for the claim
     * @return the claim, which the caller closes
     * @throws ClaimException if one of the nodes is already claimed, claims are unreadable, or claims are not enabled
     */
    public HeldClaim takeNodes(Set<Integer> nodeIds, String purpose) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("Expected at least one node. To claim all, use takeCluster.");
        }
        return take(newClaim(nodeIds, purpose));
    }

    /**
     * Claims a role, to elect a leader among the instances of a service. The claim conflicts only with claims on the same role.
     *
     * @param role the role name
     * @param purpose a human-readable reason for the claim
     * @return the claim, which the caller closes
     * @throws ClaimException if the role is already claimed, claims are unreadable, or claims are not enabled
     */
    public HeldClaim takeRole(String role, String purpose) {
        return take(newClaim(Set.of(), purpose).forRole(notBlank("role", role)));
    }

    /**
     * Revokes another holder's claim. Others can claim the same nodes or role immediately. If the former holder is still running, it
     * notices within 5 s and stops.
     *
     * @param id from {@link Claim#id()}
     * @return {@code false} if there is no live claim with this id
     * @throws ClaimException if claims could not be read or written
     */
    @CanIgnoreReturnValue
    public boolean breakClaim(String id) {
        return callOrThrowClaimException(
                "break claim " + id,
                () -> describeClaimsTopic()
                        .map(this::followClaimLog)
                        .filter(found -> readLiveClaims(found, Time.system(), this::readControllerTime).stream()
                                .anyMatch(claim -> claim.id().equals(id)))
                        .map(found -> found.breakClaim(id))
                        .orElse(false));
    }

    /**
     * Checks that the claims that were passed to
     * {@link #under} are still held. A run can thus detect the loss of a parent claim even while the run holds no claim of its own.
     *
     * @throws ClaimException if one of those claims is lost
     */
    public void requireParentsHeld() {
        new HeldClaim(null, "", parents, false).requireHeld();
    }

    /** What a run is about to do with its nodes. */
    public enum Work {
        /** Changes the nodes or their replicas. Conflicts with claims on the same nodes. */
        CHANGE,
        /** Stops the nodes. Conflicts with claims on any node, because concurrent stops are safe only if they are coordinated. */
        STOP,
        /** Starts the nodes. Conflicts with claims on the same nodes, but proceeds if claims are unreadable. */
        START,
        /** Starts nodes that are still down after the run stopped them. Never blocked by a claim. */
        RECOVER
    }

    /**
     * Takes the claim of a run. Unlike {@link #takeNodes}, it lets the run proceed if claims are not enabled.
     *
     * @param work what the run is about to do
     * @param nodeIds the ids of the affected nodes; empty for the whole cluster
     * @param purpose a human-readable reason for the claim
     * @return the claim, or {@link HeldClaim#none()}
     * @throws ClaimException if the run must not proceed
     */
    public HeldClaim takeForRun(Work work, Set<Integer> nodeIds, String purpose) {
        Claim claim = newClaim(nodeIds, purpose);
        Optional<TopicDescription> topic = Optional.empty();
        try {
            topic = callOrThrowClaimException("claim " + claim.subject(), this::describeClaimsTopic);
            if (topic.isEmpty()) {
                return parents.isEmpty() ? HeldClaim.none() : new HeldClaim(null, claim.subject(), parents, false);
            } else if (work != Work.RECOVER) {
                Lease lease = acquireLease(
                        topic.get(),
                        claim,
                        work == Work.STOP ? other -> other.role().isEmpty() : claim::overlaps);
                if (work != Work.CHANGE) {
                    lease.keepRenewingAfterLoss();
                }
                return new HeldClaim(lease, claim.subject(), parents, false);
            }
        } catch (ClaimException e) {
            if (e.gap().isEmpty() || !(ignoresUnreadable || work == Work.START || work == Work.RECOVER)) {
                throw e;
            }
        }
        // The run proceeds without a lock: it recovers nodes, or tolerates unreadable claims. Announce its claim only
        // if the topic is known to exist, because a write could create the topic and so enable claims.
        return new HeldClaim(topic.isPresent() ? announce(claim) : null, claim.subject(), parents, true);
    }

    private @Nullable Lease announce(Claim claim) {
        try {
            return log == null ? null : Lease.announce(log, claim, expiry);
        } catch (KafkaException _) {
            return null; // no producer can be created, and that must not keep a node down
        }
    }

    private HeldClaim take(Claim claim) {
        Optional<TopicDescription> topic =
                callOrThrowClaimException("claim " + claim.subject(), this::describeClaimsTopic);
        if (topic.isEmpty()) {
            throw new ClaimException(Reason.of(
                    Problem.Kind.UNSUPPORTED,
                    new Subject.Cluster(),
                    "Could not claim " + claim.subject()
                            + ": the cluster has not opted in. Call quorate.claims().enable() once."));
        }
        return new HeldClaim(acquireLease(topic.get(), claim, claim::overlaps), claim.subject(), parents, false);
    }

    private Lease acquireLease(TopicDescription topic, Claim claim, Predicate<Claim> isRival) {
        requireParentsHeld();
        Lease.Attempt attempt = callOrThrowClaimException(
                "claim " + claim.subject(),
                () -> Lease.take(followClaimLog(topic), claim, expiry, isRival.and(this::isForeign)));
        return attempt.lease().orElseThrow(() -> {
            String message = Text.printable(
                    "Could not claim " + claim.subject() + " for \"" + claim.purpose() + "\": "
                            + Text.clauses(attempt.rivals(), 5)
                            + ". Try again later, or break that claim with Claims.breakClaim. If it is yours, use quorate.under(claim).");
            return new ClaimException(
                    message,
                    List.of(ClaimException.conflict(claim.subject(), message)),
                    attempt.rivals(),
                    Optional.empty());
        });
    }

    private <T> T callOrThrowClaimException(String what, Supplier<T> call) {
        try {
            return call.get();
        } catch (KafkaException e) {
            Gap gap = AdminErrors.gap(SUBJECT, calls.explain(e));
            String remedy = switch (gap.category()) {
                case DENIED ->
                    AdminErrors.isFailedLogin(e)
                            ? "Correct the login."
                            : "Grant READ and WRITE on topic " + Claim.TOPIC
                                    + ", and CREATE and DESCRIBE_CONFIGS to enable claims.";
                case UNSUPPORTED -> "Build the run from that Quorate.";
                default ->
                    "Try again when the brokers respond, and topic " + Claim.TOPIC + ", if it exists, accepts writes.";
            };
            throw new ClaimException(
                    "Could not " + what + ": " + Text.withoutPeriod(gap.cause()) + ". " + remedy
                            + " To run moves or restarts regardless, use quorate.withClaims(Claims::ignoringUnreadable).",
                    List.of(gap),
                    List.of(),
                    Optional.of(gap));
        }
    }

    /** Empty if the cluster has not opted in. */
    private Optional<TopicDescription> describeClaimsTopic() {
        return describeClaimsTopic(ClusterState::usesClaims);
    }

    /**
     * Describes the claims topic. Empty if it does not exist, or if access is denied and the predicate does not take it for a hidden topic.
     */
    private Optional<TopicDescription> describeClaimsTopic(Predicate<ClusterState> isHidden) {
        Reply<TopicDescription> topic =
                calls.topics().describe(List.of(Claim.TOPIC), found -> found).only();
        AdminErrors.Kind error = topic.error().map(AdminErrors::classify).orElse(null);
        if (error == AdminErrors.Kind.NOT_FOUND
                || (topic.error().filter(AdminErrors::isMissingAcl).isPresent()
                        && !isHidden.test(observeTopicVisibility()))) {
            return Optional.empty();
        }
        return Optional.of(topic.get());
    }

    /**
     * Reads the log dirs, which show whether the claims topic exists. A denial does not show that, because Kafka denies access to a topic
     * whether or not it exists, and a cluster without claims must not need an ACL for it.
     */
    private ClusterState observeTopicVisibility() {
        try {
            return ClusterObserver.builder(calls.admin())
                    .callTimeout(calls.callTimeout())
                    .sections(Set.of(Section.TOPICS, Section.LOG_DIRS))
                    .topics(name -> false)
                    .build()
                    .observe();
        } catch (ClusterObservationException e) {
            throw new KafkaException(e.gap().describe(), e);
        }
    }

    private ClaimLog followClaimLog(TopicDescription topic) {
        if (log == null) {
            throw new UnsupportedVersionException(
                    "the cluster uses claims, which an Admin cannot read; use Quorate.connect");
        }
        Node leader = topic.partitions().getFirst().leader();
        if (leader == null || leader.isEmpty()) {
            throw new LeaderNotAvailableException("topic " + Claim.TOPIC + " is offline"); // instead of a timeout
        }
        log.followTopicAndLeader(topic);
        return log;
    }

    private boolean isForeign(Claim claim) {
        return parents.stream().noneMatch(parent -> parent.includes(claim.id()));
    }

    private Claim newClaim(Set<Integer> nodeIds, String purpose) {
        return Claim.on(
                nodeIds,
                holder == null ? FileLease.describeThisProcess() : holder,
                notBlank("purpose", purpose),
                Instant.EPOCH);
    }

    private static String notBlank(String what, String text) {
        if (text.isBlank() || text.length() > 1000) {
            throw new IllegalArgumentException("Expected a " + what + " of 1 to 1,000 characters that is not blank");
        }
        return text;
    }

    /**
     * Closes the reader of the claims topic, which all copies of this instance share. {@code Quorate.close()} calls this method. Claims
     * that are still held stay until they expire.
     */
    @Override
    public void close() {
        if (log != null) {
            log.close();
        }
    }
}
