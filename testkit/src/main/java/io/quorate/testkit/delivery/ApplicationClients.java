// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.internal.OpenClusters;
import io.quorate.testkit.cluster.internal.jvm.NodeJar;
import io.quorate.testkit.delivery.internal.ClientAgent;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The test JVM's side of the {@link ClientAgent}, which runs in the processes of one application. Writes the files that tell the agent
 * which addresses Kafka clients may use and when producers must hang, and reads the notes that the agent writes about the clients. {@link
 * TestApplication} creates it.
 */
final class ApplicationClients {
    private static final Pattern ADDRESS = Pattern.compile("(?:[\\w.-]+|\\[[\\w:%.]+]):\\d+");
    private static final Pattern SERVERS =
            Pattern.compile("(?:(?i:(?:sasl_)?(?:plaintext|ssl)://)?" + ADDRESS + "[, ]*)+");
    private static final Pattern VARIABLE = Pattern.compile(
            "(?i)(?!KAFKA_|.*(REGISTRY|ZOOKEEPER|PROXY|CONNECT_))(.*(KAFKA|BOOTSTRAP.?SERVER).*|BROKERS|BROKER_LIST)");

    private final Path directory;
    private final Path agent;
    private final Set<String> clusterAddresses;
    private final Set<String> allowed = ConcurrentHashMap.newKeySet();

    /**
     * Writes the agent's jar and its empty files. Clients may use every {@code host:port} that occurs in the two texts: the addresses of
     * the test cluster, and the settings that the test passes to the application.
     */
    ApplicationClients(Path directory, String cluster, String passedSettings) {
        this.directory = directory;
        this.clusterAddresses = addresses(cluster);
        allowed.addAll(addresses(cluster + " " + passedSettings));
        byte[] jar = NodeJar.ofAgent("Premain-Class: " + ClientAgent.class.getName(), ClientAgent.class);
        try {
            // The JVM ends the path of an agent at the first equals sign.
            this.agent = directory.toString().contains("=")
                    ? NodeJar.cached(QuorateCache.ofUser(), "clients", jar)
                    : Files.write(directory.resolve("agent.jar"), jar);
            Files.writeString(directory.resolve(ClientAgent.ALLOWED), "");
            Files.writeString(directory.resolve(ClientAgent.NOTES), "");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static Set<String> addresses(String text) {
        return ADDRESS.matcher(text)
                .results()
                .map(MatchResult::group)
                .map(ClientAgent::normalize)
                .collect(Collectors.toSet());
    }

    /** Whether an environment variable that the process would inherit names brokers. It never inherits {@code KAFKA_*}. */
    static boolean namesBrokers(String variable, String value) {
        return VARIABLE.matcher(variable).matches() && SERVERS.matcher(value).matches();
    }

    /**
     * Prepares the agent's files for a new process, and returns its {@code -javaagent} option. Also allows the addresses of all test
     * clusters that are open now, and deletes the file that makes producers hang.
     */
    String prepareProcess() throws IOException {
        allowed.addAll(addresses(OpenClusters.addresses()));
        // Appended, because another instance may be reading the file.
        Files.write(directory.resolve(ClientAgent.ALLOWED), allowed, StandardOpenOption.APPEND);
        Files.deleteIfExists(directory.resolve(ClientAgent.HANG));
        return "-javaagent:" + agent + "=" + directory;
    }

    void requireNoneRefused() {
        List<String> refused = usedAddressesNotIn(allowed);
        if (!refused.isEmpty()) {
            throw new WorkloadException(
                    "A Kafka client of the application uses " + Texts.list(refused) + ", which is not the test cluster."
                            + " It was stopped before it connected. Override that setting, as in"
                            + " systemProperty(\"audit.servers\", \"${bootstrap.servers}\")."
                            + " If test items may go there, allow each of its addresses by passing it in any"
                            + " argument or property, as in systemProperty(\"allowed.servers\", \""
                            + String.join(",", refused) + "\").",
                    null);
        }
    }

    /** The addresses outside the test cluster that a client has used. */
    List<String> otherClusters() {
        return usedAddressesNotIn(clusterAddresses);
    }

    private List<String> usedAddressesNotIn(Set<String> known) {
        return notes().filter(note -> note.startsWith(ClientAgent.ADDRESS))
                .map(note -> note.substring(ClientAgent.ADDRESS.length()))
                .filter(address -> !known.contains(ClientAgent.normalize(address)))
                .distinct()
                .toList();
    }

    boolean hasNoted(String kind) {
        return notes().anyMatch(note -> note.startsWith(kind));
    }

    void hangProducers() {
        try {
            Files.writeString(directory.resolve(ClientAgent.HANG), "");
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private Stream<String> notes() {
        try {
            String notes = Files.readString(directory.resolve(ClientAgent.NOTES));
            // The last line may be half written.
            return notes.substring(0, notes.lastIndexOf('\n') + 1).lines();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private WorkloadException failure(IOException e) {
        return new WorkloadException("Cannot use the application's files in " + directory + ": " + e, e);
    }
}
