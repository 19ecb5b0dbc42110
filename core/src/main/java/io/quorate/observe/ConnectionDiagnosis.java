// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ConnectionProbe;
import io.quorate.internal.connection.ProbeReport;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.unit.Durations;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether a Kafka client can connect with its settings. If the client cannot connect, the diagnosis says why and what to change.
 *
 * <pre>{@code
 * ConnectionDiagnosis diagnosis = ConnectionDiagnosis.of(producerSettings);
 * if (!diagnosis.isSuccess()) {
 *     System.out.println(diagnosis.describe());
 * }
 * }</pre>
 *
 * <p>Each bootstrap server is tested step by step (name resolution, TCP, TLS, SASL, metadata). Then each address that the cluster
 * advertises is tested. Brokers are contacted only at the bootstrap and advertised addresses. The test needs no ACL and changes nothing.
 * Credentials are sent only with the configured protocol and mechanism, and they never appear in the diagnosis. Config providers, login
 * modules and callback handlers run as in a client, so they may contact their own services.
 *
 * <p>Immutable.
 *
 * <p>The diagnosis waits a minute for a token or ticket, and without a limit for a config provider. A wrong password counts as one failed
 * login for each bootstrap address. The first request to an address has the client id {@code quorate}, so that a service other than Kafka
 * does not learn yours. To see whether an address leads to the right broker, the diagnosis asks for that broker's id. Without {@code
 * DESCRIBE_CONFIGS} on the cluster, the authorizer then logs a denial, and only an address that two brokers share is found.
 *
 * <p>A connection's calls run the diagnosis themselves, even if only one broker is affected. At a closed or silent port, or a wrong
 * advertised address, they fail only after their timeout; a call about one group takes up to five timeouts. If Kafka cannot create a client
 * at all, as with an unknown host, an unreadable store or no token, {@code Quorate.connect} itself throws with the reason.
 */
public final class ConnectionDiagnosis implements OperationResult {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final List<String> passed;
    private final List<String> warnings;
    private final @Nullable ConnectionProblem problem;
    private final String summary;
    private final String remedy;
    private final boolean definite;
    private final boolean hasWorkingBootstrapServer;

    ConnectionDiagnosis(ProbeReport report) {
        this.passed = report.passed();
        this.warnings = report.warnings();
        this.problem = report.problem();
        this.summary = report.summary();
        this.remedy = report.remedy();
        this.definite = report.definite();
        this.hasWorkingBootstrapServer = report.hasWorkingBootstrapServer();
    }

    /**
     * Tests the connection with a timeout of 5 s for each step; see {@link #of(Map, Duration)}.
     *
     * @param settings the settings of a producer, consumer, {@code Admin} or Streams application
     * @return the diagnosis; invalid settings are reported in the diagnosis too
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public static ConnectionDiagnosis of(Map<String, ?> settings) {
        return of(settings, TIMEOUT);
    }

    /**
     * {@return the diagnosis; see {@link #of(Map)}}
     * @param settings the settings of a Kafka client; the defaults of the {@code Properties} object are read too
     */
    public static ConnectionDiagnosis of(Properties settings) {
        Map<String, Object> all = new HashMap<>();
        settings.stringPropertyNames().forEach(key -> all.put(key, settings.getProperty(key)));
        settings.forEach((key, value) -> all.put(key.toString(), value));
        return of(all);
    }

    /**
     * {@return the diagnosis; see {@link #of(Map)}}
     * @param settings the settings of a Kafka client
     * @param timeout how long to wait for an address at each step; must be more than zero. An address that times out gets a second attempt
     *     with a shorter timeout
     */
    public static ConnectionDiagnosis of(Map<String, ?> settings, Duration timeout) {
        Duration patience = Durations.requirePositive("timeout", timeout);
        try {
            return new ConnectionDiagnosis(ClientContext.of(settings)
                    .withClassLoader(() -> new ConnectionProbe(patience, InetAddress::getAllByName).run(settings)));
        } catch (LinkageError e) {
            return new ConnectionDiagnosis(new ProbeReport(
                    List.of(),
                    List.of(),
                    ConnectionProblem.UNDETERMINED,
                    "The diagnosis does not work with this release of kafka-clients: " + e,
                    "Read the client's own error and log, or use a newer release of Quorate.",
                    false,
                    false));
        }
    }

    /** {@return whether the test passed for at least one bootstrap server and for every advertised address} */
    @Override
    public boolean isSuccess() {
        return problem == null;
    }

    @Override
    public List<Reason> problems() {
        return problem()
                .map(found -> Reason.of(errorType(found), new Subject.Cluster(), summary + " " + remedy))
                .stream()
                .toList();
    }

    /** {@return {@code NOTHING}, because a diagnosis only reads} */
    @Override
    public Changed changed() {
        return Changed.NOTHING;
    }

    /**
     * {@return whether every bootstrap server fails with an error that waiting will not resolve, such as a refused login or the wrong
     * protocol}
     */
    public boolean isDefinite() {
        return definite;
    }

    /** {@return whether a bootstrap server passed every step, so that any problem lies at an advertised address} */
    public boolean hasWorkingBootstrapServer() {
        return hasWorkingBootstrapServer;
    }

    /** {@return the kind of the first failure; empty on success} */
    public Optional<ConnectionProblem> problem() {
        return Optional.ofNullable(problem);
    }

    /** {@return a one-line summary of the diagnosis} */
    public String summary() {
        return summary;
    }

    /** {@return what to change, on one line; an empty string on success} */
    public String remedy() {
        return remedy;
    }

    /** {@return the steps that worked, one line for each address} */
    public List<String> passed() {
        return passed;
    }

    /** {@return the failures other than {@link #problem()}, for example that one of several bootstrap servers is down} */
    public List<String> warnings() {
        return warnings;
    }

    /** {@return a human-readable report: the verdict, what worked, what did not, and the remedy} */
    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add(problem == null ? summary : "Cannot connect to Kafka (" + problem + ").");
        passed.forEach(line -> lines.add("  ok      " + line));
        warnings.forEach(line -> lines.add("  warning " + line));
        if (problem != null) {
            lines.add("  FAILED  " + summary);
            lines.add("  -> " + remedy);
        }
        return Lines.join(lines);
    }

    private static Class<? extends Throwable> errorType(ConnectionProblem problem) {
        return switch (problem) {
            case INVALID_SETTINGS, UNREADABLE_TRUST_STORE, UNREADABLE_KEY_STORE -> ConfigException.class;
            case LOGIN_FAILED, SASL_NOT_ENABLED -> SaslAuthenticationException.class;
            case MECHANISM_NOT_ENABLED -> UnsupportedSaslMechanismException.class;
            case CERTIFICATE_EXPIRED, CERTIFICATE_FOR_OTHER_HOST, CERTIFICATE_UNTRUSTED ->
                SslAuthenticationException.class;
            case TLS_MISMATCH, CLIENT_CERTIFICATE_REQUIRED -> SslAuthenticationException.class;
            default -> TimeoutException.class;
        };
    }

    /**
     * {@return the diagnosis as a JSON object with {@code success}, {@code text}, {@code problem}, {@code summary}, {@code remedy},
     * {@code passed} and {@code warnings}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("problem", problem().map(ConnectionProblem::name))
                .put("summary", summary)
                .put("remedy", remedy)
                .put("passed", passed)
                .put("warnings", warnings));
    }

    @Override
    public String toString() {
        return problem == null ? summary : problem + ": " + summary;
    }
}
