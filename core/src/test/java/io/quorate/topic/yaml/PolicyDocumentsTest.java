// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.problem.Problem;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyDocumentsTest {
    private static final String TOPIC = """
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata: {name: orders}
            spec: {partitions: 6, replicas: 3, config: {retention.ms: 86400000}}
            """;
    private static final String ORDERS =
            "{topics: [{name: orders, partitions: 6, replicationFactor: 3, retention: 1d}]}";
    private static final String CREATE =
            "kafka-topics --create --topic orders --partitions 6 --replication-factor 3 --config retention.ms=86400000";

    @Test
    void aKafkaTopicIsADeclaredTopic() {
        assertSame(TOPIC, "f.yaml", ORDERS);
    }

    @Test
    void topicsAreFoundInListsAndBesideOtherKinds() {
        assertSame("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {ownerReferences: [{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, name: x}]}
                rules: []
                ---
                apiVersion: v1
                kind: List
                items:
                  - apiVersion: kafka.strimzi.io/v1beta2
                    kind: KafkaTopic
                    metadata: {name: a-1}
                    spec: {topicName: A_1, partitions: 2, config: {cleanup.policy: [compact, delete]}}
                    status: {topicName: A_1}
                ---
                apiVersion: kafka.strimzi.io/v1
                kind: KafkaTopicList
                items: [{metadata: {name: b}, spec: {replicas: 2, config: }}, {metadata: {name: c}}]
                ---
                rules: {minReplicationFactor: 2}
                """, "f.yaml", """
                rules: {minReplicationFactor: 2}
                topics:
                  - {name: A_1, partitions: 2, replicationFactor: default, cleanupPolicy: 'compact,delete'}
                  - {name: b, replicationFactor: 2}
                  - {name: c, replicationFactor: default}
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            partitions: 6    | partition: 6           | f.yaml:4: the spec of a KafkaTopic has unknown key 'partition'
            replicas: 3      | replicas: three        | f.yaml:4: replicationFactor must be an integer
            {name: orders}   | {}                     | f.yaml:1: a KafkaTopic needs metadata.name
            kafka.strimzi.io | platform.confluent.com | f.yaml:1: found a KafkaTopic of apiVersion 'platform.confluent.com/v1'
            kafka.strimzi.io | kafka.jikkou.io        | f.yaml:1: this looks like a file for Jikkou
            {name: orders}   | {name: a}~config: {}   | f.yaml:4: 'config' has no effect outside the spec
            {name: orders}   | {name: a, replicas: 1} | f.yaml:3: 'replicas' has no effect outside the spec
            {name: orders}   | {name: a, annotations: {strimzi.io/managed: 'false'}} | f.yaml:3: Strimzi does not apply
            {name: orders}   | {name: a, annotations: {strimzi.io/pause-reconciliation: 'true'}} | f.yaml:3: Strimzi does not apply
            kind: KafkaTopic | kind: KafkaTopc        | f.yaml:1: found a KafkaTopc
            kind: KafkaTopic | {{- if .Values.on }}   | f.yaml:2: this is a template
            """)
    void aResourceThatCannotBeReadIsRefused(String place, String replacement, String problem) {
        assertThat(problems(TOPIC.replace(place, replacement.replace('~', '\n')), "f.yaml"))
                .singleElement()
                .asString()
                .startsWith(problem);
    }

    @Test
    void manifestsWithoutATopicAreRefused() {
        assertThat(problems("kind: Kafka", "f.yaml"))
                .singleElement()
                .asString()
                .contains("found no Strimzi KafkaTopic and no kafka-topics --create command");
    }

    @Test
    void topicsOfTwoClustersAreNotMixed() {
        String labelled = TOPIC.replace("{name: orders}", "{name: X, labels: {strimzi.io/cluster: X}}");

        assertThat(problems(labelled.replace("X", "a") + "---\n" + labelled.replace("X", "b"), "f.yaml"))
                .containsExactly(
                        "f.yaml:6: this KafkaTopic is for cluster b, an earlier one for a; keep one file for each cluster");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE",
                "\uFEFF#!/bin/sh\r\n# it's kafka-topics --create --topic old\r\nCREATE \\\r\n  --if-not-exists\r\n",
                "docker exec \"$NAME\" $HOME/bin/CREATE --bootstrap-server \"${B:-a:1}\" >/dev/null 2>&1 || true",
                "docker exec kafka-topics bash -ec -a 'cub ready $(host \"a)\") && CREATE'",
                "until nc -z k 9092; do [ $((i++)) -gt 9 ] && exit 1; sleep 1; done; CREATE || exit 1; exit 0",
                "cd /opt || exit; [ -n \"$B\" ] || { echo no; exit 2; }; for ((i=0;i<3;i++)); do CREATE && break; done",
                "if ! kafka-topics --list | grep -q orders; then CREATE; fi",
                "kafka-topics --list | grep -q orders || CREATE",
                "ALL=$(kafka-topics --list); if echo \"$ALL\" | grep -q orders; then exit 0; fi; CREATE",
                "up() { nc -z k 1 && return 0; return 1; }\nfunction mk {\n CREATE\n}\nmain()\n{\n up && mk\n}\nmain \"$@\"",
                "die() { echo $1; exit 1; }; usage() { exit 0; }; case $1 in -h|--help) usage;; *) die x;; esac; CREATE",
                "(exit 0); sh -c 'kafka-topics --list; exit 0'; f() { [ -f x ] || return 0; f; }; f; CREATE",
                "retry() { until \"$@\"; do sleep 1; done; }; retry CREATE",
                "KAFKA_OPTS= sudo -u kafka CREATE; rsync --delete a b; $C --alter --entity-type brokers --add-config a=b",
                "<#\nkafka-topics --create --topic old\n#>\nCREATE",
                "IN='docker exec k'; $IN CREATE; $COMPOSE exec k CREATE",
                "ssh host \"CREATE\"",
                "docker exec -i k sh <<-'EOF'\n\tCREATE\n\tEOF\necho done",
                "echo 'kafka-topics --create --topic hint'; cat <<EOF\nkafka-topics --create --topic usage\nEOF\nCREATE",
                "until CREATE; do sleep 1; done; CREATE; kafka-topics --describe --topic $T",
                "if [ -z \"$(kafka-topics --list | grep orders)\" ]; then CREATE; fi",
                "if [ -z \"$B\" ]; then exit 1; fi; case $1 in a) ;; esac; useradd --create-home $U; CREATE",
                "kafka-topics --delete --topic orders; CREATE; kafka-configs --alter --entity-type users",
                "kafka-topics.sh --topic=\"orders\" -create --partition 6 --replication-factor='3' --config \"retention.ms\"=86400000"
            })
    void aLiteralCommandIsADeclaredTopic(String script) {
        assertSame(script.replace("CREATE", CREATE), "topics", ORDERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@echo off~call CREATE~REM call OLD~:: OLD~@rem OLD~  Rem it's OLD & OLD",
                "@ECHO OLD~echo.~echo it's step #1; see C:\\~CALL %KAFKA%\\bin\\CREATE & rem OLD",
                "@echo off~cd C:\\kafka\\~CREATE ^~  --bootstrap-server %BROKER% ^~  --if-not-exists~pause",
                "@echo off~If [%B%] == [] set B=k~if not defined B (~  echo (none)~  exit /b 1~) else (~  echo ok~)~CREATE",
                "@echo off~:wait~kafka-topics --list >nul 2>&1~if errorlevel 1 goto wait~CREATE || exit /b 1~goto :eof",
                "@echo off~(for %%i in (a b) do (~  echo %%i~))~CREATE"
            })
    void aBatchFileDeclaresWhatItRuns(String lines) {
        String batch = lines.replace("~", "\r\n")
                .replace("CREATE", CREATE)
                .replace("OLD", "kafka-topics.bat --create --topic old");

        assertSame(batch, "topics.bat", ORDERS);
        assertSame(batch, "topics", ORDERS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', textBlock = """
            goto end~CREATE~:end                         @ 3 @ an earlier 'goto end' can skip it
            if "%1"=="" GOTO end~CREATE                  @ 3 @ an earlier 'goto end' can skip it
            EXIT /B~CREATE                               @ 3 @ an earlier 'exit' can skip it
            if exist x (~CREATE~)                        @ 3 @ under a condition
            if exist x (echo a) else (CREATE)            @ 2 @ under a condition
            if exist x (~echo a~) else (~CREATE~)        @ 5 @ under a condition
            kafka-topics --create --topic %NAME%         @ 2 @ it contains $NAME
            kafka-topics --create --topic !NAME!         @ 2 @ it contains $NAME
            CREATE~call %C% --alter --add-config a=b     @ 3 @ changes a topic after its creation
            """)
    void aBatchFileThatNeedsItsInterpreterIsRefused(String lines, int line, String problem) {
        assertThat(problems(
                        ("REM " + CREATE + "~" + lines)
                                .replace("CREATE", CREATE)
                                .replace("~", "\r\n"),
                        "f.cmd"))
                .singleElement()
                .asString()
                .startsWith("f.cmd:" + line + ": ")
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            retention.ms,              8.64e+07,        86400000
            segment.bytes,             1.073741824e+09, 1073741824
            retention.ms,              -1.0,            -1
            retention.ms,              86_400_000,      86400000
            retention.ms,              0100,            64
            min.cleanable.dirty.ratio, 1e-02,           0.01
            preallocate,               yes,             true
            """)
    void valuesAreThoseThatKubectlSends(String key, String written, String sent) {
        String resource = TOPIC.replace("retention.ms: 86400000", key + ": " + written);

        assertThat(TopicPolicyFile.parse(resource, "f.yaml")
                        .policies()
                        .getFirst()
                        .configs())
                .containsOnly(entry(key, sent));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'8.64e+07'", "1.5e+00", "9.223372036854776e+18", "1e999999999"})
    void aValueThatReachesKafkaAsNoIntegerIsRefused(String written) {
        assertThat(problems(TOPIC.replace("86400000", written), "f.yaml"))
                .singleElement()
                .asString()
                .contains("retention.ms");
    }

    @Test
    void theInternalTopicsInAListAreSkipped() {
        assertSame(TOPIC + """
                ---
                apiVersion: v1
                kind: List
                items:
                  - apiVersion: kafka.strimzi.io/v1beta2
                    kind: KafkaTopic
                    metadata: {name: consumer-offsets---84e7, annotations: {strimzi.io/managed: 'false'}}
                    spec: {topicName: __consumer_offsets, partitions: 50}
                  - {apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic, spec: {topicName: __transaction_state}}
                """, "f.yaml", ORDERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "f() { echo \"{\"; echo \"}\"; }",
                "f() { echo {; }",
                "f() { tr -d '{'; }",
                "f() { grep \\{ a; }",
                "f() ( tr -d '(' )",
                "f() { case $1 in a) :;; '{') :;; esac; }",
                "f() { case $1 in a) :;; '}') exit 0;; esac; }",
                "case $1 in a) :;; '{') :;; esac"
            })
    void aBracketThatIsOnlyTextOpensAndClosesNothing(String before) {
        assertSame(before + "\nkafka-topics --create --topic a", "f.sh", "topics: {a: {replicationFactor: default}}");
    }

    @Test
    void whatACommandOmitsIsLeftToTheCluster() {
        assertSame("kafka-topics --create --topic a", "f.sh", "topics: {a: {replicationFactor: default}}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '@', quoteCharacter = '%', textBlock = """
            for t in a b; do kafka-topics --create --topic $t; done       @ needs a shell: it contains $t
            kafka-topics --create --topic a --partitions $(nproc --all)   @ it contains $(nproc --all)
            kafka-topics --create --topic `cat name`                      @ it contains `cat name`
            kafka-topics --create --topic a $MORE                         @ it contains $MORE
            kt() { kafka-topics --bootstrap-server b "$1"; }              @ it contains $1
            $KT --create "$1"                                             @ needs a shell
            OUT=$(kafka-topics --create --topic a)                        @ needs a shell
            echo "$(kafka-topics --create --topic a)"                     @ needs a shell
            echo kafka-topics --create --topic a | sh                     @ needs a shell
            cat names | xargs -I T kafka-topics --create --topic T        @ needs a shell
            [ -n "$DEV" ] && kafka-topics --create --topic a              @ under a condition
            if test -f x; then :; else kafka-topics --create --topic a; fi @ under a condition
            case $1 in dev) kafka-topics --create --topic a;; esac        @ under a condition
            [ "$ENV" = dev ] || exit 0; kafka-topics --create --topic a   @ an earlier 'exit 0' can skip it
            [ -f x ] || { echo no; exit; }; kafka-topics --create --topic a @ an earlier 'exit' can skip it
            skip() { exit 0; }; $CI && skip; kafka-topics --create --topic a @ an earlier 'exit 0' can skip it
            exit 0; sh -c 'kafka-topics --create --topic a'               @ an earlier 'exit 0' can skip it
            exit 1; kafka-topics --create --topic a                       @ an earlier 'exit 1' can skip it
            if $PROD; then kafka-topics --create --topic a; fi            @ under a condition
            if (( PROD )); then kafka-topics --create --topic a; fi       @ under a condition
            if false; then kafka-topics --create --topic a; fi            @ under a condition
            (( PROD )) && { :; kafka-topics --create --topic a; }         @ under a condition
            [ -f x ] && ( :; kafka-topics --create --topic a )            @ under a condition
            f() { kafka-topics --create --topic a; }; [ -f x ] && f       @ under a condition
            f() { kafka-topics --create --topic a; }                      @ never called
            f() { g() { kafka-topics --create --topic a; }; }; f          @ defined inside another command
            kafka-topics $OPTS --create --topic a                         @ it contains $OPTS
            REM kafka-topics --create --topic a                           @ cannot tell whether 'REM' runs
            : kafka-topics --create --topic a                             @ cannot tell whether ':' runs
            log() { echo "$*"; }; log kafka-topics --create --topic a     @ cannot tell whether 'log' runs
            $C --alter --entity-type topics --entity-name orders --add-config a=b @ changes a topic after its creation
            c() { kafka-configs --entity-type topics "$*"; }; c --alter --add-config a=b @ changes a topic after its creation
            kafka-configs --alter --entity-type $T --delete-config a      @ changes a topic after its creation
            sh -c "$KT --alter --topic orders --partitions 9"             @ changes a topic after its creation
            docker exec --user root k $C --alter --topic orders           @ changes a topic after its creation
            DRY=echo; $DRY kafka-topics --create --topic a                @ cannot tell whether '$DRY' runs
            $KT --delete --topic orders                                   @ needs a shell
            kafka-topics --delete $WHICH                                  @ may remove a topic
            rpk topic alter-config orders --set retention.ms=-1           @ only kafka-topics --create is read
            kafka-topics --create --topic a --replica-assignment 1:2      @ cannot place replicas
            kafka-topics --create --topic a --topic b                     @ needs one --topic
            kafka-topics --create --topic <name> --partitions 1           @ Invalid topic name ''
            kafka-topics --create --topic a --config compact              @ needs key=value
            kafka-topics --create --topic a --partitons 3                 @ cannot read the argument '--partitons'
            kafka-topics --create --topic a~  --partitions 3              @ end the line before it with a backslash
            kafka-topics --create --topic orders --partitions 1           @ is already declared in f.sh:1
            kafka-topics --alter --topic orders --partitions 9            @ changes a topic after its creation
            kafka-configs --alter --topic orders --add-config a=b         @ changes a topic after its creation
            kafka-topics --delete --topic orders                          @ may remove a topic
            rpk topic create a                                            @ only kafka-topics --create is read
            kubectl apply -f - <<< '{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic}' @ contains a KafkaTopic
            """)
    void noTopicIsDroppedInSilence(String line, String problem) {
        assertThat(problems(CREATE + "\n\n" + line.replace('~', '\n'), "f.sh"))
                .singleElement()
                .asString()
                .startsWith("f.sh:3: ")
                .contains(problem);
    }

    @Test
    void aBrokenOrHugeScriptIsRefused() {
        assertThat(problems("echo it's\n" + CREATE, "f.sh"))
                .singleElement()
                .asString()
                .contains("the script at this line has an unclosed quote or substitution");
        assertThat(problems(CREATE + " ".repeat(3 << 20), "f.sh"))
                .singleElement()
                .asString()
                .contains("more than");
        assertThat(problems("sh <<A\n".repeat(5_000) + CREATE, "f.sh"))
                .singleElement()
                .asString()
                .contains("nested");
        String calls = IntStream.range(0, 5_000)
                .mapToObj(index -> "f" + index + "() { f" + (index + 1) + "; f" + (index + 1) + "; }\n")
                .collect(Collectors.joining());
        assertThat(problems(calls + "f0; " + CREATE, "f.sh"))
                .singleElement()
                .asString()
                .contains("nested");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kind: Job\nspec:\n  containers:\n    - command: [sh, -c]\n      args:\n        - |\n          set -e\n          CREATE\n",
                "kind: Job\nspec:\n  command: [kafka-topics.sh, --create, --topic, orders]\n  args: [--partitions, 6, --replication-factor=3, --config, retention.ms=86400000]\n",
                "kind: ConfigMap\ndata:\n  init.sh: |\n    CREATE\n",
                "services:\n  init:\n    entrypoint: [/bin/sh, -c]\n    command: |\n      \"\n      # wait\n      CREATE\n      \"\n",
                "services:\n  kafka-topics:\n    command: >\n      bash -c 'sleep 5 &&\n      CREATE'\n"
            })
    void commandsAreFoundInJobsAndServices(String yaml) {
        assertSame(yaml.replace("CREATE", CREATE), "class path resource [job.yaml]", ORDERS);
    }

    @Test
    void problemsInAJobHaveTheLinesOfTheFile() {
        assertThat(problems("""
                # runs kafka-topics --create
                kind: Job
                spec:
                  env: [{name: KAFKA_CREATE_TOPICS, value: 'c:1:1'}]
                  args:
                    - >
                      kafka-topics --create --topic a &&
                      sleep 1 &&
                      kafka-topics --create --topic $(NAME)
                """, "f.yaml"))
                .map(problem -> problem.substring(0, 9))
                .containsExactlyInAnyOrder("f.yaml:4:", "f.yaml:9:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {meta: {name: a, cluster: b}, spec: {partitions: 3}}    | topicctl
            topics: {a: {partitions: 3, replication: 3}}            | kafka-gitops
            services: {shop: {type: application, produces: [a]}}    | kafka-gitops
            resource "kafka_topic" "a" {~  name = "a"~}             | Terraform
            resource "kafka_topic" "a" {~  config = {a: 1, b: 2}~}  | Terraform
            """)
    void filesOfOtherToolsPointToTheExport(String text, String tool) {
        assertThat(problems(text.replace('~', '\n'), "f"))
                .singleElement()
                .asString()
                .contains("a file for " + tool, "export-topics");
    }

    @Test
    void aPolicyFileThatMentionsTheToolStaysOne() {
        assertSame("# was: " + CREATE + "\n" + "x-old: " + CREATE + "\ntopics: {a: }", "f", "topics: [{name: a}]");
        assertThat(problems("kind: Policy\ntopics: {a: }", "f"))
                .singleElement()
                .asString()
                .contains("has unknown key 'kind'");
    }

    private static void assertSame(String text, String name, String policy) {
        assertThat(TopicPolicyFile.format(ClusterPolicyFile.parse(text, name).topics()))
                .isEqualTo(TopicPolicyFile.format(TopicPolicyFile.parse(policy, "expected.yaml")));
    }

    private static List<String> problems(String text, String name) {
        return assertThrows(TopicPolicyFileException.class, () -> TopicPolicyFile.parse(text, name)).problems().stream()
                .map(Problem::message)
                .toList();
    }
}
