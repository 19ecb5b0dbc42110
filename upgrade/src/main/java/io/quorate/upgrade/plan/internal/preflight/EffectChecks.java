// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.VoterEntry;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.AuthorizerSettings;
import io.quorate.upgrade.internal.ControllerConfigs;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Finds changed settings that Kafka cannot parse, or that would not have the intended effect, for example because a dynamic config
 * overrides them. Without it, a run could restart every node and succeed although the setting does nothing, or break the controller quorum.
 *
 * <p>{@link ConfigChecks} uses it during the preflight, once for the request alone and once with the edits that are pending in the brokers'
 * files.
 */
final class EffectChecks {
    /** Settings that apply only when Kafka creates an internal topic, mapped to that topic. */
    private static final Map<String, String> TOPIC_CREATION_KEYS = Map.of(
            "offsets.topic.replication.factor", "__consumer_offsets",
            "offsets.topic.num.partitions", "__consumer_offsets",
            "transaction.state.log.replication.factor", "__transaction_state",
            "transaction.state.log.num.partitions", "__transaction_state");

    private static final String VOTERS = "controller.quorum.voters";

    private final ClusterState state;
    private final RestartedSettings settings;

    /** Maps the text of each problem to the nodes that have it, so that it is reported once. The warnings are kept in the same way. */
    private final Map<String, Set<Integer>> failures = new LinkedHashMap<>();

    private final Map<String, Set<Integer>> warnings = new LinkedHashMap<>();

    private EffectChecks(ClusterState state, RestartedSettings settings) {
        this.state = state;
        this.settings = settings;
    }

    /** Runs the checks. Their order is that of the remarks. */
    static EffectChecks run(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        EffectChecks checks = new EffectChecks(survey.state(), settings);
        checks.checkNewValues(survey);
        checks.checkAgainstCurrentSettings(survey);
        checks.checkThreadCounts(survey, request);
        checks.checkLostTimes();
        return checks;
    }

    /** Checks the values that each node gets, including those for dedicated controllers. */
    private void checkNewValues(UpgradeSurvey survey) {
        settings.changes().forEach((node, change) -> {
            change.set()
                    .forEach((key, value) -> BrokerKeys.expectedIfInvalid(key, value)
                            .ifPresent(expected -> addRemark(
                                    failures,
                                    node,
                                    "would get " + key + "=" + value + ", but Kafka expects " + expected)));
            change.set()
                    .forEach((key, value) -> whyIneffective(node, key, value.strip())
                            .ifPresent(
                                    text -> addRemark(warnings, node, "gets " + key + "=" + value + ", but " + text)));
            if (survey.era() == Era.KRAFT && Changes.keys(change).contains(VOTERS)) {
                checkVoters(node, change.set().getOrDefault(VOTERS, ""));
            }
            if (settings.roles().get(node) == NodeRole.CONTROLLER) {
                checkControllerAuthorizer(node, change);
            } else if (survey.era() == Era.KRAFT) {
                Changes.keys(change).forEach(key -> checkControllerAppliedKey(node, key));
            }
        });
    }

    /** These checks need a node's current settings, so they cover only brokers. */
    private void checkAgainstCurrentSettings(UpgradeSurvey survey) {
        settings.brokers()
                .forEach((node, broker) ->
                        Changes.keys(settings.changeFor(node)).forEach(key -> checkNotOverridden(node, broker, key)));
        settings.brokers().forEach(this::checkConfigProviders);
        settings.brokers()
                .keySet()
                .forEach(node -> settings.removedCordonedDirs(node)
                        .forEach(dir -> addRemark(
                                failures, node, describeRemovalOfCordonedDir(dir) + ". " + StaleCordon.REMEDY)));
        settings.brokers()
                .forEach((node, broker) -> new ListenerValues(
                                broker,
                                Changes.keys(settings.changeFor(node)),
                                survey.era(),
                                text -> addRemark(failures, node, text),
                                text -> addRemark(warnings, node, text))
                        .check());
    }

    private void checkThreadCounts(UpgradeSurvey survey, UpgradeRequest request) {
        settings.brokers().forEach((node, broker) -> {
            // A starting KRaft broker can reject a dynamic thread count that is too far from the one in its file.
            if (survey.era() == Era.KRAFT && request.restarts(node)) {
                ThreadCounts.rejectedAtStart(broker.after()).stream()
                        .filter(jump -> request.target()
                                .map(release -> jump.isCheckedBy(release.major(), release.minor()))
                                .orElse(true))
                        .forEach(jump -> addRemark(
                                warnings,
                                node,
                                "may start without its dynamic configs, which stops the run: " + jump.describe()
                                        + ", for example with change(...) in this request"));
            }
        });
    }

    private void checkLostTimes() {
        // A Kafka bug can reset a retention or roll time in hours or minutes when a KRaft broker starts.
        settings.lostTimes()
                .forEach((node, times) -> times.forEach((key, time) -> addRemark(
                        warnings,
                        node,
                        "has a dynamic log setting, so it may start with seven days instead of its time in hours or minutes ("
                                + RetentionReset.BUG + "). Set " + key + "=" + time + " in the request")));
    }

    /** Returns the problems that fail the {@code CONFIGS} check. */
    List<String> failures() {
        return describeRemarks(failures);
    }

    /**
     * Returns the pins (dynamic times that repeat those in the files) that the run will change, the retention and roll times that will have
     * no effect, and all other warnings.
     */
    List<String> warnings() {
        List<String> all = new ArrayList<>();
        settings.pinChanges().forEach(pin -> all.add(describePinChange(pin)));
        all.addAll(settings.pinRules().describeIneffectiveTimes());
        all.addAll(describeRemarks(warnings));
        return all;
    }

    private String describePinChange(PinChange pin) {
        List<Integer> alsoRaisedBrokers = settings.pinRules().brokersAlsoRaisedBy(pin);
        return "the run also changes " + pin.describe() + (pin.isRaise() ? " before the first" : " after the last")
                + " restart, because this pin would override the files. That needs ALTER_CONFIGS on the cluster. A rollback "
                + (pin.isRaise() ? "keeps" : "restores") + " the longer time"
                + (alsoRaisedBrokers.isEmpty()
                        ? ""
                        : ". It also applies to " + Text.named("broker", alsoRaisedBrokers)
                                + ", so make sure that the disks there have room");
    }

    /** Prefixes each remark with the nodes that it is about, such as "node 1" or "each of nodes ...". */
    static List<String> describeRemarks(Map<String, Set<Integer>> remarks) {
        return remarks.entrySet().stream()
                .map(remark -> (remark.getValue().size() == 1 ? "" : "each of ") + Text.named("node", remark.getValue())
                        + " " + remark.getKey())
                .toList();
    }

    static void addRemark(Map<String, Set<Integer>> remarks, int node, String text) {
        remarks.computeIfAbsent(text, _ -> new TreeSet<>()).add(node);
    }

    /** Explains why a value cannot have its intended effect in this cluster; empty if no reason is known. */
    private Optional<String> whyIneffective(int node, String key, String value) {
        Optional<BrokerSettings> after =
                Optional.ofNullable(settings.brokers().get(node)).map(RestartedSettings.Broker::after);
        int number = value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
        Optional<Topic> internalTopic =
                Optional.ofNullable(TOPIC_CREATION_KEYS.get(key)).flatMap(state::topic);
        if (internalTopic.isPresent() && number > 0) {
            // The internal topic exists, so a different number comes too late.
            Topic topic = internalTopic.get();
            int actual = key.endsWith(".partitions") ? topic.partitionCount() : topic.targetReplicationFactor(0);
            return Optional.of(topic.name() + " exists, and keeps its " + actual)
                    .filter(text -> actual != number);
        } else if (key.endsWith(".replication.factor")
                && number > settings.brokers().size()) {
            return Optional.of("no such topic can be created on "
                    + Text.count(settings.brokers().size(), "broker"));
        } else if (key.equals("log.dir")
                && after.flatMap(broker -> broker.strongestValue("log.dirs")).isPresent()) {
            return Optional.of("log.dirs overrides it");
        }
        // A value for metadata.log.dir counts as a move unless the node is a broker that reports the same value.
        boolean movesMetadata = key.equals("metadata.log.dir")
                && Optional.ofNullable(settings.brokers().get(node))
                        .filter(broker -> currentValue(broker, key).equals(value))
                        .isEmpty();
        return movesMetadata
                ? Optional.of("Kafka does not move its metadata log: copy the log there while the node is stopped")
                : Optional.empty();
    }

    /** Finds references to config providers that the broker would not load. Kafka takes the text of such a reference as the value. */
    private void checkConfigProviders(int node, RestartedSettings.Broker broker) {
        if (!broker.isRead()) {
            return;
        }
        ConfigChange change = settings.changeFor(node);
        List<String> providersAfter = loadedProviders(broker.after(), change);
        // A new value refers to a missing provider. That fails the check for a credential, and otherwise warns.
        change.set().forEach((key, value) -> {
            if (!providersAfter.containsAll(BrokerKeys.referredProviders(value))) {
                addRemark(
                        key.matches(".*(jaas\\.config|password|secret|secret\\.key)") ? failures : warnings,
                        node,
                        "lacks the config provider that " + key + " refers to, so Kafka would use the text of the"
                                + " reference. Also set config.providers.NAME.class, and config.providers with all of"
                                + " the node's providers and no spaces (in a topology, with property(...))");
            }
        });
        // The change drops a provider that the broker loads now. Removing its class too shows that this is intended.
        for (String provider : loadedProviders(broker.before(), ConfigChange.NONE)) {
            String key = "config.providers." + provider + ".class";
            if (!providersAfter.contains(provider) && !change.unset().contains(key)) {
                addRemark(
                        failures,
                        node,
                        "would lose the config provider " + provider
                                + ", so Kafka would use the text of its references."
                                + " Keep it in config.providers, with no spaces, or also remove " + key
                                + " if no setting refers to it");
            }
        }
    }

    private static List<String> loadedProviders(BrokerSettings broker, ConfigChange change) {
        return BrokerKeys.loadedProviders(
                broker.values().keySet().stream()
                        .filter(key -> broker.strongestValue(key).isPresent())
                        .collect(Collectors.toSet()),
                Optional.ofNullable(change.set().get(BrokerKeys.CONFIG_PROVIDERS))
                        .or(() -> broker.strongestValue(BrokerKeys.CONFIG_PROVIDERS)
                                .filter(value -> !value.isHidden())
                                .map(ConfigValue::value))
                        .filter(listed -> !BrokerKeys.hasVariable(listed)));
    }

    /** Reports a changed key whose change has no effect, because a dynamic value or a stronger synonym overrides it. */
    private void checkNotOverridden(int node, RestartedSettings.Broker broker, String key) {
        // PinRules judges retention and roll times, because the run may change their dynamic values too.
        if (PinRules.isRetentionOrRollTime(key)) {
            return;
        }
        BiConsumer<String, ConfigValue> reportOverride = (overridingKey, value) -> {
            // Fail only for a readable value of the same key. A synonym or a hidden value only warns.
            boolean isCertain = overridingKey.equals(key) && !value.isHidden();
            addRemark(
                    isCertain ? failures : warnings,
                    node,
                    "has " + (isDynamic(value) ? "the dynamic value " : "") + overridingKey + "=" + value.value()
                            + ", which overrides the " + (overridingKey.equals(key) ? "static value" : key)
                            + " that this plan changes. " + remedyForOverride(overridingKey, value));
        };
        if (settings.changeFor(node).unset().contains(key)) {
            // Removing the key from the file leaves a dynamic value in force.
            broker.after()
                    .strongestValue(key)
                    .filter(EffectChecks::isDynamic)
                    .ifPresent(value -> reportOverride.accept(key, value));
        } else {
            broker.after()
                    .overrideOfFileValue(key)
                    .ifPresent(other -> reportOverride.accept(other.getKey(), other.getValue()));
        }
    }

    private static boolean isDynamic(ConfigValue value) {
        return value.source() == ConfigValue.Source.DYNAMIC_BROKER
                || value.source() == ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT;
    }

    private static String remedyForOverride(String key, ConfigValue value) {
        if (!isDynamic(value)) {
            return "Set or remove " + key + " in the request";
        }
        return key.equals("min.insync.replicas") && value.source() == ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT
                ? "Leave the key out of the request, and set the cluster default with quorate.configs(), which needs no"
                        + " restart. Kafka refuses to delete that default while ELR is enabled"
                : "Change or delete it with quorate.configs()";
    }

    /**
     * Warns if a change gives a static quorum other voter ids. New addresses for the same voters keep the majority, and a dynamic quorum
     * takes its voters from the metadata log, so neither gets a warning.
     */
    private void checkVoters(int node, String value) {
        boolean isDynamic = state.features()
                .value()
                .filter(ClusterFeatures::isQuorumDynamic)
                .isPresent();
        Set<String> currentVoterIds = state.quorum().value().stream()
                .flatMap(quorum -> quorum.voters().stream())
                .map(voter -> String.valueOf(voter.nodeId()))
                .collect(Collectors.toSet());
        Set<String> newVoterIds = VoterEntry.parseAll(value).stream()
                .map(voter -> voter.id().isEmpty() ? voter.text() : voter.id().strip())
                .collect(Collectors.toSet());
        if (!isDynamic
                && !newVoterIds.equals(currentVoterIds)
                && newVoterIds.stream().noneMatch(BrokerKeys::hasVariable)) {
            addRemark(
                    warnings,
                    node,
                    "gets a change of " + VOTERS
                            + ", but a static quorum cannot change its voters: it may elect no leader, or two."
                            + " Keep them, or on Kafka 4.1 or later make the quorum dynamic first, as ClusterTopology.changeFrom describes");
        }
    }

    /** Warns if a broker-only node gets a setting that the active controller applies, unless all controllers get the same change. */
    private void checkControllerAppliedKey(int node, String key) {
        if (settings.roles().get(node) != NodeRole.BROKER || !ControllerConfigs.isAppliedByControllers(key)) {
            return;
        }
        ConfigChange brokerChange = settings.changeFor(node);
        boolean reachesControllers = settings.roles().entrySet().stream()
                .filter(other -> other.getValue().isController())
                .map(other -> settings.changeFor(other.getKey()))
                .allMatch(controllerChange -> Changes.keys(controllerChange).contains(key)
                        && Objects.equals(
                                controllerChange.set().get(key),
                                brokerChange.set().get(key)));
        if (!reachesControllers) {
            addRemark(
                    warnings,
                    node,
                    "gets a change of " + key + ", but the active controller applies its own value. Change it on the"
                            + " controllers too, unless they have it already");
        }
    }

    /**
     * Checks that a dedicated controller which gets the cluster's first authorizer still admits the other nodes. A run cannot ask such a
     * controller whom it admits, and the quorum fails only later, when that controller's vote is needed.
     */
    private void checkControllerAuthorizer(int node, ConfigChange change) {
        Map<String, String> set = change.set();
        if (set.getOrDefault("authorizer.class.name", "").isBlank()
                || Boolean.parseBoolean(
                        set.getOrDefault("allow.everyone.if.no.acl.found", "").strip())) {
            return;
        }
        boolean isFirstAuthorizer = settings.brokers().values().stream()
                .filter(RestartedSettings.Broker::isRead)
                .allMatch(
                        broker -> currentValue(broker, "authorizer.class.name").isEmpty());
        boolean nodesAreAnonymous =
                settings.brokers().values().stream().anyMatch(EffectChecks::isAnonymousToControllers);
        String superUsers = set.get("super.users");
        // The list can be checked only if the nodes connect as User:ANONYMOUS and the change sets super.users. It then
        // fails if it lacks that principal, unless it has a variable that may stand for it. If the principals or the
        // list are unknown, only warn.
        if (isFirstAuthorizer
                && nodesAreAnonymous
                && superUsers != null
                && !AuthorizerSettings.listsAnonymous(superUsers)
                && !BrokerKeys.hasVariable(superUsers)) {
            addRemark(
                    failures,
                    node,
                    "would deny the other nodes, which are User:ANONYMOUS on its PLAINTEXT listener, and the quorum would"
                            + " fail. Add that principal to super.users only if every broker listener needs a login, because"
                            + " it makes clients without one administrators. Otherwise first follow"
                            + " docs/controller-security.md#protect-the-controller-listener");
        } else if (isFirstAuthorizer && !(nodesAreAnonymous && superUsers != null)) {
            addRemark(
                    warnings,
                    node,
                    "gets an authorizer, and the run cannot ask a dedicated controller whom it admits. Make sure that"
                            + " super.users names the principals of all nodes, or the quorum will fail");
        }
    }

    /** Whether the broker reaches the controllers as {@code User:ANONYMOUS}: over PLAINTEXT, and without a principal builder in its file. */
    private static boolean isAnonymousToControllers(RestartedSettings.Broker broker) {
        return new BrokerListeners(broker.before())
                        .parsed()
                        .controllerProtocol()
                        .orElse("")
                        .equals("PLAINTEXT")
                && broker.before()
                        .valueFrom(ConfigValue.Source.STATIC_BROKER, "principal.builder.class")
                        .isEmpty();
    }

    /** Returns the broker's value before the restart, or an empty string if it has none. */
    private static String currentValue(RestartedSettings.Broker broker, String key) {
        Optional<ConfigValue> value = broker.before().strongestValue(key);
        return value.map(known -> known.value().strip()).orElse("");
    }

    static String describeRemovalOfCordonedDir(String dir) {
        return "would start without its dynamic configs, because its log dirs would lack the cordoned " + dir;
    }
}
