// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.Claim;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.internal.ManualTime;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ClaimsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1))
            .security(Security.saslPlain().withAuthorizer())
            .property("broker.session.timeout.ms", "9000"));

    private final TestCluster cluster = KAFKA.cluster();
    private final Quorate one = connect("one");
    private final Quorate two = connect("two");

    /** Leads until it loses its claim. */
    public static void main(String[] args) throws Exception {
        try (Quorate quorate = Quorate.connect(Path.of(args[0]));
                HeldClaim lead =
                        quorate.claims().expiringAfter(Duration.ofSeconds(4)).takeRole("frozen", "leading")) {
            System.out.println("token " + lead.token() + ";");
            for (int i = 0; i < 1500 && lead.isHeld(); i++) {
                System.out.println("write " + System.currentTimeMillis());
                Thread.sleep(100);
            }
            lead.requireHeld();
        }
    }

    private Quorate connect(String holder) {
        return Quorate.connect(cluster.clientConfig()).withClaims(claims -> claims.heldBy(holder));
    }

    @BeforeEach
    void enable() {
        one.claims().enable();
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void aClaimExcludesThoseThatOverlapUntilItIsClosed() {
        try (HeldClaim held = one.claims().takeNodes(Set.of(1, 2), "new disks");
                HeldClaim other = two.claims().takeNodes(Set.of(3), "elsewhere");
                HeldClaim role = two.claims().takeRole("leader", "leading")) {
            assertThat(List.of(held, other, role)).allMatch(HeldClaim::isHeld);
            assertThatThrownBy(() -> two.claims().takeNodes(Set.of(2, 4), "too"))
                    .isInstanceOfSatisfying(
                            ClaimException.class,
                            e -> assertThat(e.rivals()).extracting(Claim::id).containsExactly(held.id()))
                    .hasMessageContainingAll("one holds nodes 1", "new disks", " until 20");
            assertThatThrownBy(() -> one.claims().takeCluster("all"))
                    .as("also of the same holder")
                    .isInstanceOf(ClaimException.class);
            assertThatThrownBy(() -> one.claims().takeRole("leader", "too")).isInstanceOf(ClaimException.class);
        }
        two.claims().takeCluster("all").close();
        assertThat(one.claims().observe()).isEqualTo(Observed.present(List.of()));
    }

    @Test
    void aClockThatIsAheadHidesNoLiveClaim() {
        Instant later = Instant.now().plus(Duration.ofHours(1));
        Claims claims = two.claims();
        try (HeldClaim held = one.claims().takeNodes(Set.of(7), "new disks")) {
            assertThat(claims.observe(ManualTime.startingAt(later), claims::readControllerTime)
                            .orElseThrow())
                    .extracting(Claim::id)
                    .contains(held.id());
            assertThat(claims.observe(ManualTime.startingAt(later), () -> Optional.of(later))
                            .orElseThrow())
                    .as("once it has expired by both clocks")
                    .isEmpty();
        }
    }

    @Test
    void healthAndRestartSafetyShowAClaimExceptToItsHolder() throws Exception {
        try (HeldClaim held = one.claims().takeNodes(Set.of(7), "new disks");
                HealthMonitor monitor = HealthMonitor.builder(cluster.clientConfig())
                        .pollInterval(Duration.ofSeconds(1))
                        .start()) {
            assertThat(two.health().describe()).contains("one holds node 7 for \"new disks\"");
            assertThat(two.observe().toJson()).contains("\"purpose\": \"new disks\"");
            assertThat(reasons(two)).hasAtLeastOneElementOfType(UnsafeReason.Claimed.class);
            assertThat(reasons(one.under(held))).doesNotHaveAnyElementsOfTypes(UnsafeReason.Claimed.class);
            assertThat(reasons(Quorate.using(cluster.admin())))
                    .anyMatch(reason -> reason.describe().contains("Quorate.connect"));
            assertThat(reasons(Quorate.using(cluster.admin()).withClaims(Claims::ignoringUnreadable)))
                    .noneMatch(reason -> reason.describe().startsWith("claims"));
            Await.until(() -> assertThat(monitor.latest()
                            .map(seen -> seen.health().describe())
                            .orElse(""))
                    .contains("one holds node 7"));
        }
    }

    private static List<UnsafeReason> reasons(Quorate quorate) {
        return RestartSafety.check(quorate.observe(), Set.of(1)).reasons();
    }

    @Test
    void ofManyThatRaceAtMostOneHoldsAtATime() throws Exception {
        AtomicInteger holders = new AtomicInteger();
        Queue<Long> tokens = new ConcurrentLinkedQueue<>();
        Callable<Void> racer = () -> {
            try (Quorate own = connect("racer")) {
                for (int attempt = 0; attempt < 2000 && tokens.size() < 20; attempt++) {
                    try (HeldClaim lead = own.claims().takeRole("race", "racing")) {
                        assertThat(holders.incrementAndGet()).isOne();
                        tokens.add(lead.token());
                        Thread.sleep(20);
                        holders.decrementAndGet();
                    } catch (ClaimException e) {
                        assertThat(e.rivals()).isNotEmpty();
                    }
                }
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(4, racer))) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(List.copyOf(tokens))
                .hasSizeGreaterThanOrEqualTo(20)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    @Tag("full")
    void aFrozenHolderLosesItsClaimAndStops(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        cluster.clientConfig()
                .forEach((key, value) ->
                        settings.put(key, value instanceof Password secret ? secret.value() : value.toString()));
        Path file = directory.resolve("client.properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        try (Child frozen = Child.start(directory, ClaimsIT.class, file.toString())) {
            frozen.awaitOutput("write");
            Instant first = two.claims().observe().orElse(List.of()).getFirst().expires();
            Await.until(() -> assertThat(
                            two.claims().observe().orElse(List.of()).getFirst().expires())
                    .as("renewed")
                    .isAfter(first));
            frozen.freeze();
            Await.until(() -> assertThat(two.claims().observe().value()).contains(List.of()));

            try (HeldClaim lead = two.claims().takeRole("frozen", "taking over")) {
                long taken = System.currentTimeMillis();
                frozen.thaw();
                frozen.awaitOutput("the claim on role frozen is lost");

                assertThat(frozen.output()
                                .lines()
                                .filter(line -> line.startsWith("write ") && Long.parseLong(line.substring(6)) > taken))
                        .as("only a write that was already past its check")
                        .hasSizeLessThanOrEqualTo(1);
                assertThat(lead.isHeld()).isTrue();
                assertThat(two.claims().observe().orElse(List.of()))
                        .extracting(Claim::id)
                        .containsExactly(lead.id());
            }
        }
    }

    @Test
    void aBrokenClaimIsFreeAtOnceAndItsHolderNotices() throws Exception {
        try (HeldClaim held = one.claims().expiringAfter(Duration.ofHours(1)).takeRole("broken", "stuck");
                HeldClaim below = one.under(held).claims().takeNodes(Set.of(5), "its work")) {
            assertThat(two.claims().breakClaim(held.id())).isTrue();
            assertThat(two.claims().breakClaim(held.id())).isFalse();
            two.claims().takeRole("broken", "next").close();

            Await.until(() -> assertThat(below.isHeld()).isFalse());
            assertThatThrownBy(held::requireHeld).hasMessageContaining("an operator has broken it");
            assertThatThrownBy(() -> one.under(held).claims().takeNodes(Set.of(6), "more"))
                    .hasMessageContaining("is lost");
        }
    }

    @Test
    void aPrincipalWithoutAclsIsRefusedAndToldWhichItNeeds() throws Exception {
        Map<String, Object> settings = cluster.principal("healer");
        grant("healer", ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
        try (Quorate healer = Quorate.connect(settings)) {
            Await.until(() -> assertThat(healer.claims().observe().gaps())
                    .extracting(Gap::category)
                    .containsExactly(Gap.Category.DENIED));
            assertThatThrownBy(() -> healer.claims().takeForRun(Claims.Work.CHANGE, Set.of(1), "moving"))
                    .hasMessageContaining("Grant READ and WRITE on topic __quorate_claims");
            healer.claims()
                    .takeForRun(Claims.Work.RECOVER, Set.of(1), "starting")
                    .close();
            healer.claims()
                    .ignoringUnreadable()
                    .takeForRun(Claims.Work.CHANGE, Set.of(1), "repairing")
                    .close();

            grant("healer", ResourceType.TOPIC, Claim.TOPIC, AclOperation.READ);
            grant("healer", ResourceType.TOPIC, Claim.TOPIC, AclOperation.WRITE);
            Await.until(() -> assertThatCode(
                            () -> healer.claims().takeRole("acls", "leading").close())
                    .doesNotThrowAnyException());
        }
    }

    @Test
    void aPrincipalThatCannotTellGetsAGap() throws Exception {
        try (Quorate stranger = Quorate.connect(cluster.principal("stranger"))) {
            Await.until(() -> assertThat(stranger.claims().observe().gaps())
                    .extracting(Gap::category)
                    .containsExactly(Gap.Category.DENIED));
        }
    }

    @Test
    void aClaimIsLostToAnEarlierRivalThatComesBack() throws Exception {
        HeldClaim earlier = one.claims().takeRole("late", "first");
        earlier.close();
        try (HeldClaim later = two.claims().expiringAfter(Duration.ofSeconds(9)).takeRole("late", "second")) {
            write(earlier.id(), role("late", earlier.token()));
            awaitLoss(later, "an earlier claim is live");
        } finally {
            write(earlier.id(), null);
        }
    }

    @Test
    void aLateDuplicateKeepsItsPlaceInTheOrder() throws Exception {
        try {
            for (String id : List.of("first", "second", "first")) {
                write(id, role("duplicate", -1));
            }
            assertThat(two.claims().observe().orElse(List.of()))
                    .extracting(Claim::id)
                    .containsExactly("first", "second");
        } finally {
            write("first", null);
            write("second", null);
        }
    }

    @Test
    void aClaimThatAnotherToolRemovedAsExpiredIsLost() throws Exception {
        try (HeldClaim held = one.claims().expiringAfter(Duration.ofSeconds(9)).takeRole("removed", "leading")) {
            write(held.id(), null);
            awaitLoss(held, "its record is gone");
        }
    }

    @Test
    void aClaimIsLostWithItsTopic() throws Exception {
        try (HeldClaim held = one.claims().expiringAfter(Duration.ofHours(1)).takeRole("recreated", "leading")) {
            cluster.admin().deleteTopics(List.of(Claim.TOPIC)).all().get();
            Await.until(
                    () -> assertThat(cluster.admin().listTopics().names().get()).isEmpty());
            two.claims().enable();
            // The new log is the longer one, so offsets alone do not tell.
            for (long offset = -1; offset <= held.token(); ) {
                offset = write("filler", null);
            }
            awaitLoss(held, "its record is gone");
        }
    }

    @Test
    void claimsUnderEachOtherAreNoRivalsWhenTheyAreRenewed() throws Exception {
        Claims claims = one.claims().expiringAfter(Duration.ofSeconds(9));
        try (HeldClaim top = claims.takeCluster("top");
                HeldClaim middle = claims.under(top).takeNodes(Set.of(1), "middle");
                HeldClaim bottom = claims.under(middle).takeNodes(Set.of(1), "bottom")) {
            Instant renewedTwice = Instant.now().plusSeconds(12);
            Await.until(() -> assertThat(two.claims().observe().orElse(List.of()))
                    .hasSize(3)
                    .allMatch(claim -> claim.expires().isAfter(renewedTwice)));
            bottom.requireHeld();
        }
    }

    @Test
    void theTopicOfAnEarlierReleaseIsPinnedByWhoeverMay() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, Claim.TOPIC);
        Callable<ConfigEntry> unclean = () -> Objects.requireNonNull(cluster.admin()
                        .describeConfigs(List.of(topic))
                        .all()
                        .get()
                        .get(topic))
                .get("unclean.leader.election.enable");
        ConfigEntry pinned = unclean.call();
        assertThat(pinned.value()).isEqualTo("false");
        cluster.admin()
                .incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(pinned, AlterConfigOp.OpType.DELETE))))
                .all()
                .get();
        Await.until(() -> assertThat(unclean.call()).isNotEqualTo(pinned));

        try (Quorate limited = Quorate.connect(cluster.principal("limited"))) {
            grant("limited", ResourceType.TOPIC, Claim.TOPIC, AclOperation.READ);
            grant("limited", ResourceType.TOPIC, Claim.TOPIC, AclOperation.DESCRIBE_CONFIGS);
            Await.until(() -> assertThatCode(limited.claims()::enable).doesNotThrowAnyException());
        }
        assertThat(unclean.call()).isNotEqualTo(pinned);
        one.claims().enable();
        Await.until(() -> assertThat(unclean.call()).isEqualTo(pinned));
    }

    private static void awaitLoss(HeldClaim claim, String reason) throws Exception {
        Await.until(() -> assertThat(claim.isHeld()).isFalse());
        assertThatThrownBy(claim::requireHeld).hasMessageContaining(reason);
    }

    private static String role(String name, long token) {
        return """
                {"nodes":[],"role":"%s","holder":"test","purpose":"test","expiryMs":60000,"token":%s}""".formatted(name, token);
    }

    @CanIgnoreReturnValue
    private long write(String id, @Nullable String value) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(Claim.TOPIC, "claim:/" + id + "/0", value))
                    .get()
                    .offset();
        }
    }

    private void grant(String user, ResourceType type, String name, AclOperation operation) throws Exception {
        cluster.admin()
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    @Test
    void withoutTheOptInRunsProceedAndNothingIsCreated() throws Exception {
        cluster.admin().deleteTopics(List.of(Claim.TOPIC)).all().get();
        Await.until(() -> assertThat(cluster.admin().listTopics().names().get()).isEmpty());
        try (Quorate denied = Quorate.connect(cluster.principal("nobody"))) {
            assertThat(denied.claims().takeForRun(Claims.Work.STOP, Set.of(1), "restart"))
                    .isSameAs(HeldClaim.none());
        }
        assertThat(two.claims().takeForRun(Claims.Work.RECOVER, Set.of(1), "restart"))
                .isSameAs(HeldClaim.none());
        assertThatThrownBy(() -> two.claims().takeCluster("all")).hasMessageContaining("claims().enable()");
        assertThat(two.health().describe()).doesNotContain("claim");
        assertThat(cluster.admin().listTopics().names().get()).isEmpty();
    }
}
