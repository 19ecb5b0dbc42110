// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.examples.connection.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The clients are created and closed without a call. Nothing listens at their address. */
class ConnectionOptionsTest {
    private static final String ADDRESS = "127.0.0.1:1";

    @CommandLine.Command
    static final class Tool {
        @CommandLine.Mixin
        Connection connection = new Connection();
    }

    private static Connection parse(String... arguments) {
        return CommandLine.populateCommand(new Tool(), arguments).connection;
    }

    @Test
    void bothSpellingsNameTheCluster() {
        for (String flag : List.of("--bootstrap-server", "--bootstrap-servers")) {
            assertThat(parse(flag, ADDRESS).settings()).containsEntry("bootstrap.servers", ADDRESS);
        }
    }

    @Test
    void aCommandThatTriedToConnectIsDiagnosed() {
        Tool tool = new Tool();
        CommandLine command = new CommandLine(new Tool()).addSubcommand("tool", tool);
        command.parseArgs("tool", "--bootstrap-server", ADDRESS);
        assertThat(Connection.diagnose(command)).isEmpty();

        tool.connection.connect().close();

        assertThat(Connection.diagnose(command).orElseThrow().describe()).contains("PORT_CLOSED", ADDRESS);
    }

    @Test
    void aClientThatCannotBeCreatedQuotesNoPassword(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("client.conf"),
                "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
                        + "sasl.jaas.config=Module required password=two Hunter2;");

        assertThatThrownBy(parse("--bootstrap-server", ADDRESS, "--command-config", file.toString())::connect)
                .hasMessageContaining("sasl.jaas.config is not valid")
                .hasMessageNotContaining("Hunter2");
        assertThatThrownBy(parse("--bootstrap-server", "shop:Hunter2@" + ADDRESS)::connect)
                .hasMessageContaining("HOST:PORT")
                .hasMessageNotContaining("Hunter2");
    }

    @Test
    void acceptsTheFilesThatKafkasToolsAccept(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(directory.resolve("values"), "timeout=45000");
        for (String content : List.of(
                "",
                "request.timeout.ms=120000",
                "default.api.timeout.ms=3000\nrequest.timeout.ms=2000",
                "default.api.timeout.ms=90000",
                "group.id=a\nacks=0\nkey.serializer=no.such.Class",
                "config.providers=file\n"
                        + "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
                        + "request.timeout.ms=${file:" + values + ":timeout}")) {
            Path file = Files.writeString(directory.resolve("client.conf"), content);
            Connection connection = parse("--bootstrap-server", ADDRESS, "--command-config", file.toString());

            connection.connect().close();
            Admin.create(connection.settings()).close(Duration.ZERO);
        }
    }

    @Test
    void aRequestGetsHalfOfTheCallTimeoutAndZeroCountsAsNotStated(@TempDir Path directory) throws IOException {
        Map<String, Integer> requestTimeoutByStated = Map.of("0", 5000, "3000", 1500, "+3000", 1500, "90000", 5000);
        for (Map.Entry<String, Integer> expected : requestTimeoutByStated.entrySet()) {
            Path file =
                    Files.writeString(directory.resolve("client.conf"), "default.api.timeout.ms=" + expected.getKey());
            Connection connection = parse("--bootstrap-server", ADDRESS, "--command-config", file.toString());

            assertThat(connection.settings()).containsEntry("request.timeout.ms", expected.getValue());
        }
    }

    @Test
    void theAddressMayStandInTheFileButIsNeverMadeUp(@TempDir Path directory) throws IOException {
        Path with = Files.writeString(directory.resolve("with"), "bootstrap.servers=" + ADDRESS);
        Path without = Files.writeString(directory.resolve("without"), "client.id=a");

        assertThat(parse("--command-config", with.toString()).settings())
                .containsEntry("bootstrap.servers", ADDRESS)
                .containsEntry("request.timeout.ms", 5000);
        assertThatThrownBy(parse("--command-config", without.toString())::isGiven)
                .hasMessageContaining("--bootstrap-servers");
    }
}
