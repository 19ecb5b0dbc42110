// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One broker or controller, as far as the linted files describe it. The readers fill in its fields, and the rules read them. */
final class KafkaNode {
    private static final Pattern PROPERTY = Pattern.compile("(?<![\\w.-])([a-z]+(?:[.-][a-z]+)+)=");

    final String name;
    final Place place;
    final KafkaImage image;
    final Map<String, LintedSetting> settings = new LinkedHashMap<>();
    final Map<String, LintedSetting> variables = new LinkedHashMap<>();
    /** The host names under which other nodes reach this node. */
    final Set<String> hosts = new TreeSet<>();

    Origin origin = Origin.FILE;
    /** The name of its Strimzi {@code Kafka} resource; empty for other origins. */
    String cluster = "";

    Optional<Workload> workload = Optional.empty();
    Yaml service = Yaml.MISSING;
    /** The base file of its Compose project. Its service may be defined in a file that this one includes. */
    String project = "";
    /** The {@code storage} section of its Strimzi resource. */
    Yaml storage = Yaml.MISSING;

    /** The command line of its container; empty for that of the image. */
    String command = "";

    Optional<LintedSetting> clusterId = Optional.empty();
    /** Whether the image's own entry point runs, which formats and turns variables into properties. */
    boolean stockEntryPoint;
    /** Whether all of its properties were read, so that what is not set is known to be Kafka's default. */
    boolean isComplete = true;

    /** Whether every {@code envFrom} and {@code env_file} was read. */
    boolean hasAllVariables = true;

    /** Whether a start script or an init container edits its properties, or unsets variables. */
    boolean isEditedByScript;

    /** What kind of file it comes from. */
    enum Origin {
        FILE,
        COMPOSE,
        KUBERNETES,
        STRIMZI
    }

    KafkaNode(String name, Place place, KafkaImage image) {
        this.name = name;
        this.place = place;
        this.image = image;
        hosts.add(name);
    }

    Optional<String> value(String key) {
        LintedSetting setting = settings.get(key);
        return setting == null ? Optional.empty() : setting.value();
    }

    boolean isSet(String key) {
        return settings.containsKey(key);
    }

    /** Whether the property is known to have the given value. */
    boolean has(String key, Optional<String> value) {
        return value.isPresent() && value(key).equals(value);
    }

    boolean isTrue(String key) {
        return value(key).filter("true"::equalsIgnoreCase).isPresent();
    }

    OptionalInt number(String key) {
        return value(key)
                .filter(text -> text.matches("-?\\d{1,9}"))
                .map(text -> OptionalInt.of(Integer.parseInt(text)))
                .orElse(OptionalInt.empty());
    }

    /** Returns the effective number: the one that is set, or else the given default of Kafka. Empty if the files do not tell. */
    OptionalInt number(String key, int kafkaDefault) {
        if (isSet(key)) {
            return number(key);
        }
        return isComplete ? OptionalInt.of(kafkaDefault) : OptionalInt.empty();
    }

    /** Whether the property is known to be unset, as opposed to possibly set in something that was not read. */
    boolean isKnownUnset(String key) {
        return isComplete && !isSet(key);
    }

    /**
     * Whether Kafka is known to get these properties as the files have them. Scripts, unknown images and Strimzi's operator may replace or
     * drop any of them. An image's entry point may do so with its own defaults and with a mounted file, so only its variables count.
     */
    boolean getsAsWritten(String... keys) {
        return isComplete
                && hasAllVariables
                && !isEditedByScript
                && origin != Origin.STRIMZI
                && Arrays.stream(keys).allMatch(key -> isWrittenOut(key) && (!stockEntryPoint || hasVariableFor(key)));
    }

    /**
     * Returns the text that Kafka's parser gets, with any dollar signs, or empty if a script or the image may replace it. In a container,
     * only a variable counts, because a mounted file may be a template. Images run variables that end with {@code _COMMAND}.
     */
    Optional<String> finalValue(String key) {
        boolean isPassedOn = stockEntryPoint
                && image.facts.isTrue("verbatim")
                && hasAllVariables
                && !isEditedByScript
                && variables.keySet().stream().noneMatch(variable -> variable.endsWith("_COMMAND"))
                && variables.values().stream()
                        .anyMatch(variable -> variable.named(key).equals(settings.get(key))
                                && !Commands.mayAssign(command, variable.key()));
        return isComplete && (origin == Origin.FILE || isPassedOn) ? value(key) : Optional.empty();
    }

    private boolean isWrittenOut(String key) {
        LintedSetting setting = settings.get(key);
        return setting != null
                && !setting.ofImage()
                && setting.value()
                        .flatMap(Commands::literal)
                        .filter(text -> !text.isEmpty())
                        .isPresent();
    }

    private boolean hasVariableFor(String key) {
        return variables.keySet().stream().map(image::property).anyMatch(Optional.of(key)::equals);
    }

    /** Describes a value and its source for a finding, for example "min.insync.replicas is 1 by default". */
    String describeValue(String key, int number) {
        return describeValue(List.of(key), number);
    }

    /** The same for several keys, which are set, or not set, like the first. */
    String describeValue(List<String> keys, int number) {
        LintedSetting setting = settings.get(keys.getFirst());
        String subject = Text.and(keys) + Text.plural(keys.size(), " is ", " are ");
        if (setting == null) {
            return subject + number + " by default";
        }
        return subject + number + (setting.ofImage() ? " by default in this image" : "");
    }

    List<String> list(String key) {
        return ConfigType.listEntries(value(key).orElse(""));
    }

    /** Where a property is set, or else where the node is. */
    Place placeOf(String key) {
        LintedSetting setting = settings.get(key);
        return setting == null ? place : setting.place();
    }

    boolean isBroker() {
        return !isSet("process.roles") || list("process.roles").contains("broker");
    }

    boolean isController() {
        return list("process.roles").contains("controller");
    }

    boolean usesZooKeeper() {
        return isSet("zookeeper.connect") && !isSet("process.roles");
    }

    /** Whether the node is known to have neither roles nor a ZooKeeper ensemble, although its image supplies no mode. K04 reports that. */
    boolean lacksMode() {
        return stockEntryPoint
                && image.facts.isTrue("modeless")
                && hasAllVariables
                && !isEditedByScript
                && isKnownUnset("process.roles")
                && isKnownUnset("zookeeper.connect");
    }

    /** Some images take an id from a command instead of its variable. */
    boolean mayTakeIdFromCommand() {
        return variables.keySet().stream().anyMatch(variable -> variable.endsWith("_ID_COMMAND"));
    }

    /**
     * Listeners by name, in upper case, as Kafka reads them. It takes {@code controller.listener.names} as written, so only a name in
     * upper case there matches one of these.
     */
    Map<String, WrittenAddress> listeners(String key) {
        return listenerSettings().addresses(key);
    }

    /** An unknown value counts as unset here, so a rule that relies on one of Kafka's defaults must ask {@link #isKnownUnset} too. */
    NodeListeners listenerSettings() {
        return new NodeListeners(this::value);
    }

    /** Returns the listener's protocol, or its name if the files give it none. */
    String protocol(String listener) {
        return listenerSettings().protocol(listener).orElse(listener);
    }

    String interBrokerListener() {
        return listenerSettings().interBrokerName();
    }

    /** Rewrites each {@code key=} in a fix as the variable that sets it, if the node's image derives properties from variables. */
    String inNodeSyntax(String advice) {
        if (!stockEntryPoint || !image.isKnown() || image.prefix().isEmpty()) {
            return advice;
        }
        String rewritten = PROPERTY.matcher(advice)
                .replaceAll(property -> Matcher.quoteReplacement(image.variable(property.group(1)) + "="));
        return rewritten.equals(advice) ? advice : rewritten + adviceToKeepImageDefaults(rewritten);
    }

    /**
     * The first variable makes some images drop their whole default configuration, so a fix that sets one must name the rest. It leaves out
     * a log dir that is on no volume, because K17 names a better one.
     */
    private String adviceToKeepImageDefaults(String advice) {
        Map<String, String> defaults = new TreeMap<>(image.facts.below("untold"));
        List<Mount> mounts = Mount.of(this);
        // The defaults would override the settings of a variable or a mounted file that was not read.
        boolean mayBeConfigured = !isComplete
                || !hasAllVariables
                || mounts.stream().anyMatch(mount -> mount.path().matches(".*(/config/?|server\\.properties)"));
        if (defaults.isEmpty() || mayBeConfigured || !settings.values().stream().allMatch(LintedSetting::ofImage)) {
            return "";
        }
        if (mounts.stream().noneMatch(mount -> list("log.dirs").stream().anyMatch(mount::containsDir))) {
            defaults.remove("log.dirs");
        }
        defaults.keySet().removeIf(key -> advice.contains(image.variable(key) + "="));
        return defaults.entrySet().stream()
                .map(entry -> image.variable(entry.getKey()) + "=" + entry.getValue())
                .collect(Collectors.joining(
                        ", ",
                        "; any such variable replaces the image's entire default configuration, so also set ",
                        ""));
    }

    String describe() {
        List<String> parts = new ArrayList<>();
        parts.add(value("node.id")
                .or(() -> value("broker.id"))
                .map(id -> "id " + id)
                .orElse("id unknown"));
        parts.add(
                isSet("process.roles")
                        ? value("process.roles").orElse("roles unknown")
                        : usesZooKeeper() ? "broker with ZooKeeper" : "roles unknown");
        return name + " (" + String.join(", ", parts) + ") at " + place;
    }

    /** Whether the node's properties depend on an unknown image. They do not if its command starts Kafka from a file that was read. */
    boolean needsUnknownImage() {
        return !image.isKnown() && (stockEntryPoint || !isComplete);
    }

    /** Whether the host is one of the node's own. A node on the host's network has every loopback address. */
    boolean isReachedAt(String host) {
        return hosts.contains(host) || (Hosts.isLoopback(host) && hosts.stream().anyMatch(Hosts::isLoopback));
    }
}
