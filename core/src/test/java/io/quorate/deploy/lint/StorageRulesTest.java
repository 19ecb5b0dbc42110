// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StorageRulesTest {
    private static final String DIRS = "  KAFKA_LOG_DIRS: /var/lib/kafka/data\n";
    private static final String POD_MOUNT =
            "          volumeMounts:\n            - name: data\n              mountPath: /var/lib/kafka/data\n";

    @Test
    void theImagesOwnDirectoryIsTemporary() {
        assertThat(EditedFile.compose().without(DIRS).saidBy(LintRule.K17))
                .containsExactly("log.dirs is not set, so records are in /tmp/kafka-logs, outside the volume at"
                        + " /var/lib/kafka/data: they are lost with the container (kafka-1, kafka-2, kafka-3)");
        assertThat(EditedFile.properties("process.roles=broker", "node.id=4").saidBy(LintRule.K17))
                .containsExactly(
                        "log.dirs is not set, so records are in /tmp/kafka-logs, which many systems clear at boot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"./jaas:/etc/kafka/jaas", "./jmx:/usr/share/jmx_exporter/", "./conf:/tmp/conf"})
    void recordsAreNeverSentToAMountOfSettings(String mount) {
        EditedFile one = EditedFile.found("transactions-one-broker.yml");
        String volume = "      - data:/var/lib/kafka/data\n";
        EditedFile settings = one.with(volume, "      - " + mount + "\n");

        assertThat(one.saidBy(LintRule.K28)).isEmpty();
        assertThat(settings.saidBy(LintRule.K28)).singleElement().asString().startsWith("no volume is mounted");
        assertThat(settings.report().describe()).doesNotContain("=" + mount.substring(mount.indexOf(':') + 1));
    }

    @Test
    void aTemporaryDirectoryThatIsSetIsNotSaidToBeUnset() {
        assertThat(EditedFile.compose()
                        .with(DIRS, "  KAFKA_LOG_DIRS: /tmp/kafka\n")
                        .saidBy(LintRule.K17))
                .allMatch(text -> text.startsWith("records are in /tmp/kafka, "));
    }

    @Test
    void whereAnUnknownImageKeepsRecordsIsUnknown() {
        assertThat(EditedFile.compose()
                        .without(DIRS)
                        .with("apache/kafka:4.3.1", "example/kafka:4.3.1")
                        .rules())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "  KAFKA_LOG_DIR: /var/lib/kafka/data, 0",
        "  KAFKA_LOG_DIR: /data, 1",
        "  KAFKA_LOG_DIRS: ${DIRS}, 0",
        "  KAFKA_LOG_DIRS: /var/lib/kafka-data, 1"
    })
    void directoriesAreThoseThatTheBrokerUses(String line, int found) {
        assertThat(EditedFile.compose()
                        .with(DIRS.stripTrailing(), "  " + line.strip())
                        .saidBy(LintRule.K17))
                .hasSize(found);
    }

    @Test
    void aVolumeAboveThatOfTheImageIsHidden() {
        EditedFile above = EditedFile.compose().with("data-2:/var/lib/kafka/data", "data-2:/var/lib/kafka");

        assertThat(above.saidBy(LintRule.K17))
                .containsExactly(
                        "the image declares a volume at /var/lib/kafka/data, which hides the one at /var/lib/kafka:"
                                + " records are lost after docker compose down (kafka-2)");
        assertThat(above.with("apache/kafka:", "apache/kafka-native:").saidBy(LintRule.K17))
                .isEmpty();
        assertThat(above.with("KAFKA_LOG_DIRS: /var/lib/kafka/data", "KAFKA_LOG_DIRS: /var/lib/kafka/records")
                        .with("data-1:/var/lib/kafka/data", "data-1:/var/lib/kafka")
                        .with("data-3:/var/lib/kafka/data", "data-3:/var/lib/kafka")
                        .rules())
                .isEmpty();
    }

    @Test
    void aMountMayEndWithASlash() {
        assertThat(EditedFile.compose()
                        .with("data-2:/var/lib/kafka/data", "data-2:/var/lib/kafka/data/")
                        .rules())
                .isEmpty();
    }

    @Test
    void aDirectoryBesidesTheMountOfAPodIsGoneWithIt() {
        EditedFile beside = EditedFile.kubernetes().with("value: /var/lib/kafka/data/records", "value: /data");

        assertThat(beside.rules()).containsOnly(LintRule.K17);
        assertThat(beside.withoutClaims().rules()).containsOnly(LintRule.K18);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ephemeral: {volumeClaimTemplate: {}}", "csi: {driver: lvm.example.com}"})
    void recordsOnAVolumeThatEndsWithThePodAreLostDespiteAnotherClaim(String source) {
        EditedFile temporary = EditedFile.kubernetes()
                .with(
                        "  volumeClaimTemplates:\n    - metadata:\n        name: data\n",
                        "      volumes:\n        - name: data\n          " + source
                                + "\n  volumeClaimTemplates:\n    - metadata:\n        name: other\n");

        assertThat(temporary.rules()).containsOnly(LintRule.K17);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hostPath: {path: /disk}", "persistentVolumeClaim: {claimName: one}", "emptyDir: {}"})
    void aVolumeOfThePodIsNoVolumeForEachPod(String source) {
        EditedFile shared = EditedFile.kubernetes()
                .withoutClaims()
                .with(
                        "      containers:\n",
                        "      volumes:\n        - name: data\n          " + source + "\n      containers:\n");

        assertThat(shared.rules()).containsOnly(LintRule.K17);
    }

    @Test
    void aVolumeOfConfigurationHoldsNoRecords() {
        EditedFile config = EditedFile.kubernetes()
                .withoutClaims()
                .with(
                        "      containers:\n",
                        "      volumes:\n        - name: data\n          configMap: {name: x}\n      containers:\n");

        assertThat(config.rules()).containsOnly(LintRule.K18);
    }

    @Test
    void onePodMayHaveADiskOfItsMachine() {
        EditedFile one = EditedFile.kubernetes()
                .withoutClaims()
                .with("  replicas: 3\n", "  replicas: 1\n")
                .with(
                        "      containers:\n",
                        "      volumes:\n        - name: data\n          hostPath: {path: /disk}\n      containers:\n");

        assertThat(one.rules()).isNotEmpty().doesNotContain(LintRule.K17);
    }

    @Test
    void podsMaySharePlacesWhereNoRecordsAre() {
        EditedFile logs = EditedFile.kubernetes()
                .with(
                        "      containers:\n",
                        "      volumes:\n        - name: logs\n          hostPath: {path: /logs}\n      containers:\n")
                .with(
                        "          volumeMounts:\n",
                        "          volumeMounts:\n            - name: logs\n              mountPath: /var/log\n");

        assertThat(logs.rules()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"/var/lib/kafka/data\"", "{type: volume, target: /var/lib/kafka/data}", "/var/lib/kafka"})
    void anAnonymousVolumeIsNotFoundAgain(String volume) {
        EditedFile anonymous = EditedFile.compose().with("\"data-2:/var/lib/kafka/data\"", volume);

        assertThat(anonymous.verdicts()).containsExactly("ERROR K17");
        assertThat(anonymous.fixedBy(LintRule.K17).getFirst()).contains("mount a named volume at /var/lib/kafka/data;");
    }

    @Test
    void anAnonymousVolumeElsewhereNeitherHarmsNorHelps() {
        String named = "\"data-2:/var/lib/kafka/data\"";

        assertThat(EditedFile.compose().with(named, named + ", /var/log").rules())
                .isEmpty();
        assertThat(EditedFile.compose().with(named, "/var/log").saidBy(LintRule.K28))
                .singleElement()
                .asString()
                .startsWith("no named volume is mounted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "value: /var/lib/kafka/data/records",
                "valueFrom: {configMapKeyRef: {name: elsewhere, key: dirs}}"
            })
    void aClaimThatIsNotMountedKeepsNothing(String logDirs) {
        EditedFile mounted = EditedFile.kubernetes().with("value: /var/lib/kafka/data/records", logDirs);

        assertThat(mounted.rules()).isEmpty();
        assertThat(mounted.without(POD_MOUNT).verdicts()).containsExactly("ERROR K18");
    }

    @Test
    void aNamedClaimThatIsNotMountedKeepsNothing() {
        EditedFile unmounted = EditedFile.kubernetes()
                .withoutClaims()
                .without(POD_MOUNT)
                .with(
                        "      containers:\n",
                        "      volumes:\n        - name: data\n          persistentVolumeClaim: {claimName: one}\n      containers:\n");

        assertThat(unmounted.verdicts()).containsExactly("ERROR K18");
    }

    @ParameterizedTest
    @CsvSource({
        "/tmp/metadata, '', 1",
        "/metadata, '', 1",
        "/metadata, ', /metadata', 1",
        "/metadata, ', {type: tmpfs, target: /metadata}', 1",
        "/metadata, ', \"metadata:/metadata\"', 0",
        "/metadata, ', \"${VOLUME}\"', 0",
        "/var/lib/kafka/data, '', 0",
        "${METADATA}, '', 0"
    })
    void theMetadataLogNeedsAVolumeToo(String dir, String moreVolumes, int found) {
        EditedFile file = EditedFile.compose()
                .with("      KAFKA_NODE_ID: 2\n", "      KAFKA_NODE_ID: 2\n      KAFKA_METADATA_LOG_DIR: " + dir + "\n")
                .with("data-2:/var/lib/kafka/data\"", "data-2:/var/lib/kafka/data\"" + moreVolumes);

        assertThat(file.verdicts()).hasSize(found).allMatch("ERROR K17"::equals);
    }

    @Test
    void theMetadataLogOfAPodMayBeBesideItsRecords() {
        String dirs = "            - name: KAFKA_LOG_DIRS\n";
        EditedFile file = EditedFile.kubernetes()
                .with(
                        dirs,
                        "            - {name: KAFKA_METADATA_LOG_DIR, value: /var/lib/kafka/data/metadata}\n" + dirs);

        assertThat(file.rules()).isEmpty();
        assertThat(file.with("/var/lib/kafka/data/metadata", "/metadata").verdicts())
                .containsExactly("ERROR K17");
    }

    @Test
    void onAHostOnlyAMetadataLogInTmpIsWrong() {
        EditedFile file =
                EditedFile.properties("process.roles=controller", "log.dirs=/data", "metadata.log.dir=/tmp/metadata");

        assertThat(file.saidBy(LintRule.K17))
                .containsExactly("the metadata log is in /tmp/metadata, which many systems clear at boot");
        assertThat(file.with("/tmp/", "/").saidBy(LintRule.K17)).isEmpty();
        assertThat(file.with("process.roles=controller", "zookeeper.connect=z:2181")
                        .saidBy(LintRule.K17))
                .isEmpty();
    }
}
