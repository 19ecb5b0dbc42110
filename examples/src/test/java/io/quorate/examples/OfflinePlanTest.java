// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OfflinePlanTest {
    private static final String BEFORE = "{\"version\":1,\"partitions\":["
            + "{\"topic\":\"a\",\"partition\":0,\"replicas\":[1,2]},"
            + "{\"topic\":\"a\",\"partition\":1,\"replicas\":[2,1]},"
            + "{\"topic\":\"a\",\"partition\":2,\"replicas\":[1,2]}]}";

    @TempDir
    private Path directory;

    private Path before;
    private Path racks;
    private Path sizes;
    private Path out;

    @BeforeEach
    void write() throws IOException {
        before = file("before.json", BEFORE);
        racks = file("racks.csv", "broker,rack\n1,x\n2,y\n3,x\n");
        sizes = file("sizes.csv", "topic,partition,bytes\na,0,1000\na,1,2000\na,2,3000\n");
        out = directory.resolve("out.json");
    }

    @Test
    void printsTheFiguresAndWritesThePlanAndTheReport() throws Exception {
        Path report = directory.resolve("report.html");

        Examples.Ended ended =
                plan("--sizes", sizes.toString(), "--add", "3", "--report", report.toString(), "--rack", "strict");

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(ended.out())
                .startsWith("Move replicas to new broker 3: ")
                .containsPattern("replicas to copy +[1-9]")
                .containsPattern("lower bound +[1-9]")
                .containsPattern("gap +0")
                .containsPattern("proof +[A-Z]")
                .containsPattern("Planned in \\d+ ms of CPU time, \\d+ ms elapsed");
        assertThat(out)
                .content()
                .startsWith("{\"version\":1,\"partitions\":[{\"topic\":\"a\"")
                .contains("3");
        assertThat(report).content().startsWith("<!DOCTYPE html>").contains("<svg");
    }

    @Test
    void ratesAddEachBrokersTrafficToTheReport() throws Exception {
        Path traffic = file("traffic.csv", "# limitation: Only an example.\na,0,100,0\na,1,100,0\na,2,100,0\n");

        Examples.Ended ended = plan("--add", "3", "--traffic", traffic.toString());

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(ended.out()).containsPattern("3  x +0 B/s -> +[12]00 B/s");
    }

    @Test
    void aBrokerListMovesTheNamedTopicsOntoThoseBrokers() throws Exception {
        Path topics = file("topics.json", "{\"version\":1,\"topics\":[{\"topic\":\"a\"}]}");

        Examples.Ended ended = plan("--broker-list", "2,3", "--topics-to-move-json-file", topics.toString());

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(ended.out()).startsWith("Move 1 topic to brokers 2, 3: 3 replicas to copy");
        assertThat(out).content().containsPattern("(?s)(\"replicas\":\\[(2,3|3,2)].*){3}");
    }

    @Test
    void badTrafficOptionsEndWithTwo() throws Exception {
        Path traffic = file("traffic.csv", "a,0,1,1\na,0,1,1\n");
        Path topics = file("topics.json", "{\"topics\":[]}");

        refused("traffic.csv, line 2: a-0 is listed twice", "--rebalance", "--traffic", traffic.toString());
        refused("not a readable file", "--rebalance", "--traffic", directory.toString());
        refused("needs --traffic", "--rebalance", "--strategy", "traffic-only");
        refused("expected spread-topics, totals-only or traffic-only", "--rebalance", "--strategy", "best");
        refused("must be given together", "--broker-list", "2,3");
        refused("must be given together", "--rebalance", "--topics-to-move-json-file", topics.toString());
        refused("no topics are listed", "--broker-list", "2,3", "--topics-to-move-json-file", topics.toString());
    }

    @Test
    void aPlanOfNothingIsAnEmptyListAndSaysSo() throws Exception {
        Files.writeString(racks, "broker,rack\n1,x\n2,y\n");

        Examples.Ended ended = plan("--rebalance", "--topics", "nothing.*");

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(ended.out()).contains("Nothing to do", "does not match the full name of any topic");
        assertThat(out).content().isEqualToIgnoringWhitespace("{\"version\":1,\"partitions\":[]}");
    }

    @Test
    void whatCannotBePlannedEndsWithOneAndWritesNoPlan() throws Exception {
        Examples.Ended ended = plan("--replication-factor", "4");

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(1);
        assertThat(ended.out()).contains("There is no valid plan", "4 replicas");
        assertThat(out).doesNotExist();
    }

    @Test
    void aRefusedPlanSaysThatTheOutputFileIsAnOldOne() throws Exception {
        Files.writeString(out, "old");

        assertThat(plan("--replication-factor", "4").out()).contains("No plan was written: " + out + " is unchanged");
        assertThat(out).hasContent("old");
    }

    @Test
    void noOutputOverwritesAnInputOrTheOtherOutput() throws Exception {
        refused("would overwrite the file of --racks", "--rebalance", "--report", racks.toString());
        refused("would overwrite the file of --out", "--rebalance", "--report", out.toString());
        out = Files.createSymbolicLink(directory.resolve("link.json"), before);

        Examples.Ended ended = plan("--add", "3");

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(2);
        assertThat(ended.out()).contains("would overwrite the file of --before");
        assertThat(before).hasContent(BEFORE);
    }

    @Test
    void badArgumentsEndWithTwoAndSayWhichAndWhatIsExpected() throws Exception {
        refused("mutually exclusive", "--rebalance", "--add", "3");
        refused("--rebalance", new String[0]);
        refused("neither the racks file nor the assignment lists broker 7", "--remove", "7");
        refused("\"x\" is not an id", "--add", "3,x");
        refused("the range 3-1 ends before it begins", "--add", "3-1");
        refused("3 is listed twice", "--add", "1-3,3");
        refused("has more than 100000 ids", "--add", "0-999999999");
        refused("expected two broker ids as OLD:NEW, such as 3:7", "--replace", "1-2");
        refused("a broker cannot replace itself", "--replace", "1:1");
        refused("must be 1 or more", "--replication-factor", "0");
        refused("--replication-factor", "--replication-factor", "many");
        refused("expected forced, new or full", "--rebalance", "--movement", "some");
        refused("expected count or bytes", "--rebalance", "--weight", "cpu");
        refused("--weight bytes needs --sizes", "--rebalance", "--weight", "bytes");
        refused("expected strict, best-effort or ignore", "--rebalance", "--rack", "loose");
        refused("Expected a Java regular expression", "--rebalance", "--topics", "[");
        refused("its directory is missing", "--rebalance", "--report", "/no/such/directory/report.html");
    }

    @Test
    @Tag("sweep")
    void badFilesEndWithTwoAndSayWhereAndWhatIsExpected() throws Exception {
        refusedFile(before, "{\"version\":1", "invalid JSON");
        refusedFile(before, BEFORE.replace("[2,1]", "[2,2]"), "a-1 lists a broker twice");
        refusedFile(before, BEFORE.replace("\"partition\":1", "\"partition\":0"), "a-0 is listed more than once");
        refusedFile(before, BEFORE.replace("\"partition\":2", "\"partition\":5"), "a-2 is missing");
        refusedFile(before, BEFORE.replace("\"version\":1", "\"version\":3"), "expected version 1, found 3");
        refusedFile(racks, "broker,rack\n", "lists no brokers");
        refusedFile(racks, "broker,rack\n1\n", "line 2: \"1\" has 1 field. Expected broker,rack");
        refusedFile(racks, "1,x\n1,y\n", "line 2: broker 1 is listed twice");
        refusedFile(racks, "one,x\n", "line 1: broker is \"one\"");
        refusedFile(sizes, "a,0,-1\n", "line 1: bytes is \"-1\"");
        refusedFile(sizes, "a,0,1\na,0,2\n", "line 2: a-0 is listed twice");
        refusedFile(sizes, "a,0\n", "has 2 fields");
        for (Path missing : List.of(before, racks, sizes)) {
            Path kept = Files.move(missing, directory.resolve("kept"));
            refused("not a readable file", "--sizes", sizes.toString(), "--rebalance");
            Files.move(kept, missing);
        }
    }

    private void refusedFile(Path file, String content, String says) throws Exception {
        String good = Files.readString(file);
        Files.writeString(file, content);
        refused(says, "--sizes", sizes.toString(), "--rebalance");
        Files.writeString(file, good);
    }

    private void refused(String says, String... arguments) throws Exception {
        Examples.Ended ended = plan(arguments);
        assertThat(ended.out()).contains(says).contains("--help").doesNotContain("\tat ");
        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(2);
        assertThat(out).doesNotExist();
    }

    private Examples.Ended plan(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("plan", "--before", before.toString(), "--racks", racks.toString()));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--out", out.toString()));
        return Examples.call(all.toArray(String[]::new));
    }

    private Path file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }
}
