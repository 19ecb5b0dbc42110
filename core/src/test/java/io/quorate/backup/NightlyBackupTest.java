// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.gap.StoredSubjects;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Sequences of nights on which a job writes its backup to the same file. */
class NightlyBackupTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);

    @TempDir
    Path directory;

    private Instant night = Instant.parse("2026-01-01T02:00:00Z");

    @Test
    void ordinaryNightsLeaveNoExtraFileEvenIfGroupsWereDeletedAndTopicsCreated() throws IOException {
        write(
                good(1),
                good(2),
                next().topics(topics(1, "orders", "payments", "new")).build());

        assertThat(kept()).isEmpty();
    }

    @Test
    void theNightAfterATopicWasDeletedKeepsTheLastFileThatHasIt() throws IOException {
        write(good(1));
        ClusterBackup last = good(2);

        write(
                last,
                next().topics(topics(1, "orders")).build(),
                next().topics(topics(1, "orders")).build());

        assertThat(kept()).containsExactly(last);
        assertThat(directory.resolve("cluster-20260103T020000Z-deleted-topics.json"))
                .exists();
    }

    @Test
    void aTopicThatAClientHasCreatedAgainCountsAsDeleted() throws IOException {
        ClusterBackup last = good(1);
        Map<String, TopicBackup> now = new HashMap<>(topics(1, "payments").orElseThrow());
        now.putAll(topics(2, "orders").orElseThrow());

        write(last, next().topics(Observed.present(now)).build());

        assertThat(kept()).containsExactly(last);
    }

    @Test
    void filesOfShortLivedTopicsExpireAfterThirtyDaysButThatOfAnOutageStays() throws IOException {
        ClusterBackup beforeOutage = good(1);
        write(beforeOutage, outage(1));
        List<ClusterBackup> nights = new ArrayList<>();
        for (int job = 0; job < 40; job++) {
            nights.add(
                    next().topics(topics(1, "orders", "payments", "job-" + job)).build());
            write(nights.getLast());
        }

        assertThat(kept().getFirst()).isEqualTo(beforeOutage);
        assertThat(kept().stream().skip(1)).containsExactlyElementsOf(nights.subList(9, 39));
    }

    @Test
    void theLastTenFilesOfDeletedTopicsStayAtAnyAge() throws IOException {
        List<ClusterBackup> years = new ArrayList<>();
        for (int job = 0; job < 13; job++) {
            night = night.plus(Duration.ofDays(365));
            years.add(next().topics(topics(1, "orders", "job-" + job)).build());
            write(years.getLast());
        }

        assertThat(kept()).containsExactlyElementsOf(years.subList(2, 12));
    }

    @Test
    void eachOutageKeepsTheLastGoodBackupOnce() throws IOException {
        ClusterBackup first = good(1);
        write(first, outage(1, "audit"), outage(1, "audit"), outage(1, "billing"), outage(1, "audit"), outage(1));
        assertThat(kept()).containsExactly(first);
        assertThat(directory.resolve("cluster-20260102T020000Z.json")).exists();

        ClusterBackup second = good(1);
        ClusterBackup last = outage(1, "audit");
        write(second, last);

        assertThat(kept()).containsExactly(first, second);
        assertThat(ClusterBackup.readFrom(file())).isEqualTo(last);
    }

    @Test
    void groupsThatExpireLeaveNoFileIfSomeGroupsAreHiddenEveryNight() throws IOException {
        ClusterBackup first = good(1);
        write(first, denied("audit", "job-1"), denied("audit", "job-2"), denied("audit", "job-3"), denied("audit"));

        assertThat(kept()).containsExactly(first);
    }

    @Test
    void aPartialBackupIsKeptOnlyIfItAloneHasTheLatestOffsets() throws IOException {
        ClusterBackup good = good(1);
        ClusterBackup earlier = outage(2, "audit");
        ClusterBackup latest = outage(3, "audit");

        write(good, earlier, latest, outage(4, "billing"), outage(5, "billing"));

        assertThat(kept()).containsExactly(good, latest);
    }

    @Test
    void aGapAboutOneThingDoesNotMakeTheDeletionOfAnotherALoss() throws IOException {
        Map<String, TopicBackup> orders = topics(1, "orders").orElse(Map.of());

        write(
                good(1),
                next().topics(Observed.of(orders, List.of(gap("replication factor of topic orders"))))
                        .groups(Observed.of(groups(1, "audit"), List.of(gap("members of group audit"))))
                        .build());

        assertThat(otherFiles()).containsExactly(directory.resolve("cluster-20260102T020000Z-deleted-topics.json"));
    }

    @Test
    void everySectionThatIsLostKeepsTheOldFile() throws IOException {
        Gap gap = gap("anything");
        GroupBackup withoutTime = new GroupBackup(
                "Classic",
                GroupPhase.EMPTY,
                Observed.of(Map.of(ORDERS_0, OffsetBackup.of(commit(1))), List.of(gap("end of orders-0"))));
        List<ClusterBackup.Builder> losses = List.of(
                good(1).toBuilder().topics(Observed.unavailable(gap)),
                good(1).toBuilder().groups(Observed.present(Map.of("audit", withoutTime))),
                good(1).toBuilder().configs(ConfigScope.TOPIC, Observed.unavailable(gap)),
                good(1).toBuilder().racks(Observed.unavailable(gap)),
                good(1).toBuilder().features(Observed.unavailable(gap)),
                good(1).toBuilder().access(AccessBackup.notAsked()));

        for (ClusterBackup.Builder loss : losses) {
            ClusterBackup good = good(1);
            write(good, loss.build());
            assertThat(kept()).endsWith(good);
        }
        assertThat(kept()).hasSameSizeAs(losses);
    }

    @Test
    void aLossOfTheMetadataKeepsTheOldFileEvenIfApplicationsHaveCreatedTheirTopicsAgain() throws IOException {
        ClusterBackup first = good(1);
        write(first, next().topics(topics(1)).build(), next().topics(topics(1)).build());
        ClusterBackup second = good(1);
        Map<String, TopicBackup> recreated = topics(2, "orders", "payments").orElse(Map.of());
        write(
                second,
                next().topics(Observed.of(recreated, List.of(gap("topics")))).build());

        assertThat(kept()).containsExactly(first, second);
    }

    @Test
    void aBackupOfAnotherClusterKeepsTheOldFileWithoutTakingTheNameOfAnother() throws IOException {
        List<ClusterBackup> backups = Stream.of("a", "b", "c")
                .map(id -> ClusterBackup.builder(id, night).build())
                .toList();

        backups.forEach(this::write);

        assertThat(kept()).containsExactlyInAnyOrder(backups.get(0), backups.get(1));
    }

    @Test
    void aDamagedBackupIsKeptButAnEmptyPlaceholderIsNot() throws IOException {
        Files.createFile(file());
        write(good(1));
        assertThat(otherFiles()).isEmpty();
        String half = Files.readString(file()).substring(0, 500);
        Files.writeString(file(), half);

        write(good(2));

        assertThat(otherFiles())
                .singleElement()
                .satisfies(kept -> assertThat(kept).hasContent(half));
    }

    @Test
    void aWriteThatCrashedAfterKeepingTheOldFileIsRepeatedWithoutASecondCopy() throws IOException {
        ClusterBackup good = good(1);
        write(good);
        Files.createLink(directory.resolve("cluster-20260102T020000Z.json"), file());

        write(outage(1));

        assertThat(kept()).containsExactly(good);
    }

    @Test
    void theOldFileIsKeptOnAFileSystemWithoutHardLinks() throws IOException {
        URI archive = URI.create("jar:" + directory.resolve("backups.zip").toUri());
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
            ClusterBackup good = good(1);
            good.writeTo(zip.getPath("/cluster.json"));
            outage(1).writeTo(zip.getPath("/cluster.json"));

            assertThat(ClusterBackup.readFrom(zip.getPath("/cluster-20260102T020000Z.json")))
                    .isEqualTo(good);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aSymbolicLinkAndTheModeStay() throws IOException {
        Path link = Files.createDirectory(directory.resolve("links")).resolve("latest.json");
        Files.createSymbolicLink(link, Path.of("../cluster.json"));
        good(1).writeTo(link);
        assertThat(Files.getPosixFilePermissions(file())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        var mode = PosixFilePermissions.fromString("r--r-----");
        Files.setPosixFilePermissions(file(), mode);
        ClusterBackup partial = outage(1);

        partial.writeTo(link);

        assertThat(link).isSymbolicLink();
        assertThat(ClusterBackup.readFrom(file())).isEqualTo(partial);
        assertThat(Files.getPosixFilePermissions(file())).isEqualTo(mode);
        assertThat(Files.getPosixFilePermissions(otherFiles().getFirst())).isEqualTo(mode);
    }

    private Path file() {
        return directory.resolve("cluster.json");
    }

    private void write(ClusterBackup... backups) {
        Stream.of(backups).forEach(backup -> backup.writeTo(file()));
    }

    private List<Path> otherFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(one -> Files.isRegularFile(one) && !one.equals(file()))
                    .sorted()
                    .toList();
        }
    }

    private List<ClusterBackup> kept() throws IOException {
        return otherFiles().stream().map(ClusterBackup::readFrom).toList();
    }

    private ClusterBackup good(long offset) {
        return next().groups(Observed.present(groups(offset, "audit", "billing")))
                .build();
    }

    private ClusterBackup outage(long offset, String... visibleGroups) {
        return next().groups(Observed.of(groups(offset, visibleGroups), List.of(gap("groups"))))
                .build();
    }

    private ClusterBackup denied(String... visibleGroups) {
        Gap hidden = new Gap("groups", Gap.Category.DENIED, "no DESCRIBE on all groups");
        return next().groups(Observed.of(groups(1, visibleGroups), List.of(hidden)))
                .build();
    }

    /** Returns the next night's complete backup, without groups. */
    private ClusterBackup.Builder next() {
        night = night.plus(Duration.ofDays(1));
        ClusterBackup.Builder backup = ClusterBackup.builder("cluster", night)
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 20))))
                .racks(Observed.present(Map.of(1, Optional.of("a"))))
                .topics(topics(1, "orders", "payments"))
                .groups(Observed.present(Map.of()))
                .access(new AccessBackup(
                        Observed.present(List.of()),
                        Observed.present(List.of()),
                        Observed.present(Map.of("shop", Map.of("SCRAM-SHA-256", 4096)))));
        for (ConfigScope scope : ConfigScope.values()) {
            backup.configs(scope, Observed.present(Map.of()));
        }
        return backup.configs(
                ConfigScope.TOPIC, Observed.present(Map.of("orders", ConfigBackup.of(Map.of("retention.ms", "-1")))));
    }

    private static Observed<Map<String, TopicBackup>> topics(long generation, String... names) {
        Map<String, TopicBackup> topics = new HashMap<>();
        for (String name : names) {
            topics.put(name, new TopicBackup(new Uuid(generation, name.length()), List.of(List.of(1))));
        }
        return Observed.present(topics);
    }

    private static Map<String, GroupBackup> groups(long offset, String... ids) {
        var saved =
                new OffsetBackup(commit(offset), Optional.of(Instant.ofEpochSecond(offset)), Optional.empty(), false);
        Map<String, GroupBackup> groups = new HashMap<>();
        for (String id : ids) {
            groups.put(id, new GroupBackup("Classic", GroupPhase.EMPTY, Observed.present(Map.of(ORDERS_0, saved))));
        }
        return groups;
    }

    private static CommittedOffset commit(long offset) {
        return new CommittedOffset(offset, Optional.empty(), "");
    }

    private static Gap gap(String subject) {
        return new Gap(StoredSubjects.parse(subject), Gap.Category.UNREACHABLE, "no response");
    }
}
