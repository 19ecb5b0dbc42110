// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.internal.unit.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link CommandLifecycle}, which stops, updates and starts Kafka nodes. It calls the script {@code quorate-node} through
 * OpenSSH's {@code ssh}, which must be on the {@code PATH}. The {@code ssh} command runs with {@code BatchMode=yes} and never prompts.
 * Therefore the private key must be usable without a passphrase or through an agent, and the host keys must be known. Every call opens a
 * new ssh connection, unless you set {@code ControlMaster}, {@code ControlPath} and {@code ControlPersist}.
 *
 * <p>Not thread-safe.
 */
public final class SshLifecycleBuilder {
    private static final Pattern HOST = Pattern.compile("(\\w[\\w.@-]*@)?[\\w:][\\w.:-]*");
    private static final Pattern USER = Pattern.compile("\\w[\\w.@-]*");
    private static final Pattern OPTION = Pattern.compile("[A-Za-z][A-Za-z0-9]*");
    private static final Pattern ONE_LINE = Pattern.compile("\\P{Cntrl}+");

    /** The script's path is restricted because the shell on the host interprets it. */
    private static final Pattern SCRIPT = Pattern.compile("(~/)?[\\w./][\\w./+@-]*");

    private static final String OWNER = "{runId}/{token}";

    /** Banners and warnings would be mixed into the script's output without the log level. */
    private static final List<String> DEFAULTS = List.of("ConnectTimeout=10", "LogLevel=ERROR");

    private final Map<Integer, String> hosts;
    private final Map<String, String> options = new TreeMap<>();
    private @Nullable Path configFile;
    private @Nullable Duration timeout;
    private String script = "quorate-node";
    private boolean sudo;

    SshLifecycleBuilder(Map<Integer, String> hosts) {
        this.hosts = new TreeMap<>(hosts);
        this.hosts.forEach((node, host) -> requireMatch("host of node " + node, host, HOST));
    }

    /**
     * Sets the user who logs in. If not set, the ssh configuration decides.
     *
     * @param name the user on every host
     * @return this builder
     * @throws IllegalArgumentException if it is not a user name
     */
    public SshLifecycleBuilder user(String name) {
        return option("User", requireMatch("user", name, USER));
    }

    /**
     * Sets the port. If not set, the ssh configuration decides.
     *
     * @param number the port on every host
     * @return this builder
     * @throws IllegalArgumentException if it is not between 1 and 65535
     */
    public SshLifecycleBuilder port(int number) {
        if (number < 1 || number > 65_535) {
            throw new IllegalArgumentException("Invalid port " + number + ": expected 1 to 65535.");
        }
        return option("Port", Integer.toString(number));
    }

    /**
     * Sets an option of {@code ssh_config}, such as {@code IdentityFile} or {@code ProxyJump}. By default, {@code ConnectTimeout} is 10
     * seconds and {@code LogLevel} is {@code ERROR}.
     *
     * @param name the option; a second call with the same name replaces the value
     * @param value its value, as in {@code ssh_config}
     * @return this builder
     * @throws IllegalArgumentException if the name or the value is invalid, or the option is {@code BatchMode}
     */
    public SshLifecycleBuilder option(String name, String value) {
        String key = requireMatch("ssh option", name, OPTION).toLowerCase(Locale.ROOT);
        if (key.equals("batchmode")) {
            throw new IllegalArgumentException("BatchMode is always on: a prompt would hang the upgrade.");
        }
        options.put(key, name + "=" + requireMatch("value of " + name, value, ONE_LINE));
        return this;
    }

    /**
     * Makes ssh read its configuration only from this file ({@code ssh -F}). By default, ssh reads the user's and the system's
     * configuration files.
     *
     * @param file a file on this machine
     * @return this builder
     */
    public SshLifecycleBuilder configFile(Path file) {
        configFile = file.toAbsolutePath();
        return this;
    }

    /**
     * Runs the script as root, through {@code sudo -n}. By default, the script runs as the user who logs in.
     *
     * @return this builder
     */
    public SshLifecycleBuilder sudo() {
        sudo = true;
        return this;
    }

    /**
     * Sets where the script is on the hosts. If not set, {@code quorate-node} must be on the {@code PATH}.
     *
     * @param path a path without spaces or other characters that a shell interprets
     * @return this builder
     * @throws IllegalArgumentException if the path contains such characters
     */
    public SshLifecycleBuilder script(String path) {
        script = requireMatch("script path", path, SCRIPT);
        return this;
    }

    /**
     * Sets how long one call may take, login included. The default is 60 seconds. This timeout does not limit a controlled shutdown,
     * because separate calls poll until the node has stopped.
     *
     * @param value a positive duration
     * @return this builder
     * @throws IllegalArgumentException if the duration is not positive
     */
    public SshLifecycleBuilder timeout(Duration value) {
        timeout = Durations.requirePositive("timeout", value);
        return this;
    }

    /** {@return the new {@code CommandLifecycle}} This method runs no command. */
    public CommandLifecycle build() {
        CommandLifecycleBuilder builder = CommandLifecycle.builder(hosts)
                .standardScript()
                .status(command("status"))
                .stop(command("stop", "{startId}", OWNER))
                .kill(command("kill", "{startId}", OWNER))
                .install(command("install", "{version}", OWNER))
                .configure(command("configure", OWNER))
                .start(command("start", OWNER))
                .keep(command("keep", "{name}", OWNER))
                .restore(command("restore", "{name}", OWNER))
                .format(command("format", "{clusterId}", OWNER))
                .wipe(command("wipe", OWNER))
                .latestMetadataSnapshot(command("snapshot"))
                .loggedErrors(command("errors"))
                .serverLog(command("log"))
                .nextStart(command("next-start"))
                .metrics(command("metrics"));
        return (timeout == null ? builder : builder.timeout(timeout)).build();
    }

    /** Of two values for an option, ssh takes the first. There is no terminal (-T), because it would echo the settings. */
    String[] command(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ssh", "-T", "-o", "BatchMode=yes"));
        if (configFile != null) {
            command.addAll(List.of("-F", configFile.toString()));
        }
        options.values().forEach(option -> command.addAll(List.of("-o", option)));
        DEFAULTS.forEach(option -> command.addAll(List.of("-o", option)));
        command.addAll(List.of("--", "{host}"));
        if (sudo) {
            command.addAll(List.of("sudo", "-n", "--"));
        }
        command.add(script);
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    private static String requireMatch(String what, String value, Pattern form) {
        if (!form.matcher(value).matches()) {
            throw new IllegalArgumentException("Invalid " + what + ": '" + value + "' does not match " + form + ".");
        }
        return value;
    }
}
