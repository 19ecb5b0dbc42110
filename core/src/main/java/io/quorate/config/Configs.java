// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ClusterReadException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.RequiredReads;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.context.FeatureContext;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads and changes the configs of brokers, the cluster, topics, groups, loggers and client metrics.
 *
 * <pre>{@code
 * Configs configs = quorate.configs();
 * System.out.println(configs.observe(Configs.broker(1)).describe());
 *
 * ConfigPlan plan = configs.plan(ConfigUpdate.of(Configs.cluster()).set("log.retention.ms", "86400000"));
 * System.out.println(plan.describe()); // nothing has been changed yet
 * configs.apply(plan, Risk.DATA_LOSS).requireSuccess();
 * }</pre>
 *
 * <p>Reading needs {@code DESCRIBE_CONFIGS} and changes need {@code ALTER_CONFIGS}. Topic and group configs need these ACLs on the topic or
 * group; all other configs need them on the cluster. Changing configs needs Kafka 2.3 or later. Logger configs need Kafka 2.4 or later, and
 * client metrics configs need 3.7 or later. Group configs need 4.0 or later on both the brokers and the client.
 *
 * <p>Every method that calls the cluster throws {@link io.quorate.error.OperationInterruptedException} if the thread is interrupted. A read
 * that needs the list of brokers throws {@link io.quorate.observe.ClusterObservationException} if no broker responds. This class is
 * thread-safe.
 *
 * <p>Brokers report a topic's {@code retention.ms} as {@code DEFAULT_CONFIG} even if the value is inherited from
 * {@code log.retention.hours} in their properties file.
 *
 * <p>Logger configs are available only if the broker uses Log4j. A broker does not report whether a logger inherits its level. A plan from
 * {@link #planUndo} therefore sets the old level explicitly on the logger. To make the logger inherit its level again, use
 * {@link ConfigUpdate#remove}.
 *
 * <p>After a change, Quorate reads the new values back from the brokers. The read skips brokers that are now offline or that failed to
 * report their configs before the change, so a cluster default can be changed while a broker is down. If a write times out, Quorate reads
 * the configs to find out whether the write was applied. If Quorate cannot confirm the write, the result says "Outcome unknown".
 *
 * <p>Quorate refuses a new default if one of Kafka's internal topics could lose data by inheriting it, even if you pass
 * {@code Risk.DATA_LOSS} to {@link #apply}. If an internal topic is visible but its configs cannot be read, Quorate assumes that the topic
 * inherits the default. A topic that is hidden from the principal is assumed to have the overrides with which Kafka creates it, so only a
 * lower {@code log.retention.bytes} is refused for it. That also holds if Quorate cannot find out which topics are hidden, and sees no
 * internal topic.
 *
 * <p>The defaults of a broker that is down may differ from those that a topic's description shows, and a KRaft controller decides on unclean
 * elections by its own settings. What a change to a topic risks because of these needs consent only while a partition has no live leader,
 * or if a leader's defaults are unknown and its log may hold records that the change deletes. Otherwise the plan has a note.
 *
 * <p>On Kafka 2.6 to 3.8, changing a dynamic default for log configs can reset a broker's retention and segment roll times to seven days.
 * The reset affects a broker whose properties file sets these times in hours or minutes (KAFKA-17584). To prevent this, the plan also sets
 * {@code log.retention.ms} and {@code log.roll.ms} to the durations now in effect, and says so in a note. Quorate writes these two configs
 * in the same request as your change. Undoing your change does not remove them.
 *
 * <p>If you change a cluster default and the retention or roll time to preserve differs between brokers, the longest time becomes the
 * cluster default. Each broker with a shorter time keeps it as a per-broker value. Quorate writes the per-broker values separately, before
 * your change, so they remain set even if your change fails.
 *
 * <p>A shorter roll time of one broker is an exception, and is written last. If a write fails or loses its answer, that broker may be
 * left with the cluster's roll time. That only delays deletions; set {@code log.roll.ms} on that broker.
 *
 * <p>A broker that is down gets the cluster's time, because its file cannot be read. While a broker with replicas is down, a config
 * change or a restore that adds a limited retention time to the cluster therefore needs consent to {@code DATA_LOSS}, and a durability
 * plan postpones the default {@code min.insync.replicas}. A restore warns when it shortens the retention of a file. With KRaft, a broker
 * that has a dynamic log config but no preserved time falls back to seven days at each start, so the plan of a restart or upgrade warns
 * of it.
 *
 * <p>If an update sets a keystore or truststore location, Quorate writes the location even if it is unchanged, so that the broker reloads
 * the file. The plan reports no risk for such a reload. Kafka only logs a failed reload, so Quorate first asks the broker to validate the
 * file. The validation request uses an equivalent path that contains {@code /./}, because a broker validates the file only if the path has
 * changed. Note that a broker also reloads the file when any of its other configs is changed.
 */
public final class Configs {
    private final AdminCalls calls;
    private final ConfigReads reads;
    private final Time time;

    /**
     * For Quorate's own use. Call {@code quorate.configs()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public Configs(FeatureContext context) {
        this.calls = context.calls();
        this.time = context.time();
        this.reads = new ConfigReads(calls, context.assumesAllTopicsVisible());
    }

    /** {@return the resource for the cluster-wide dynamic broker defaults} */
    public static ConfigResource cluster() {
        return Resources.CLUSTER;
    }

    /**
     * {@return the config resource of a broker}
     *
     * @param nodeId the broker id
     */
    public static ConfigResource broker(int nodeId) {
        return Resources.checked(ConfigCalls.brokerResource(nodeId));
    }

    /**
     * Returns the config resource for a broker's log levels, keyed by logger name. Changes are lost when the broker restarts.
     *
     * @param nodeId the broker id
     * @return the resource
     */
    public static ConfigResource loggers(int nodeId) {
        return Resources.checked(new ConfigResource(ConfigResource.Type.BROKER_LOGGER, String.valueOf(nodeId)));
    }

    /**
     * {@return the config resource of a topic}
     *
     * @param name the topic
     */
    public static ConfigResource topic(String name) {
        return Resources.checked(ConfigCalls.topicResource(name));
    }

    /**
     * Returns the config resource of a group. Needs kafka-clients 4.0 or later.
     *
     * @param groupId the group
     * @return the resource
     */
    public static ConfigResource group(String groupId) {
        ClientFeature.GROUP_CONFIGS.require();
        return Resources.checked(new ConfigResource(ConfigResource.Type.GROUP, groupId));
    }

    /**
     * Returns the config resource of a client metrics subscription (KIP-714). A subscription exists as long as it has a config.
     *
     * @param name the subscription
     * @return the resource
     */
    public static ConfigResource clientMetrics(String name) {
        return Resources.checked(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name));
    }

    /**
     * Lists the client metrics subscriptions. Changes nothing.
     *
     * @return their names, sorted
     * @throws ClusterReadException if they could not be read
     */
    public List<String> listClientMetrics() {
        return RequiredReads.orThrow(
                "the subscriptions to client metrics",
                () -> calls.configs().listMetricsSubscriptions().get().stream()
                        .sorted()
                        .toList());
    }

    /**
     * Reads every config of a resource. Each config comes with its source and the values that it overrides. Changes nothing.
     *
     * @param resource the resource to read, for example {@link #broker(int)}
     * @return the configs; for {@link #cluster()}, only those that are set
     * @throws ClusterReadException if they could not be read, the topic does not exist, or the broker is not running
     */
    public ConfigDescription observe(ConfigResource resource) {
        return new ConfigDescription(resource, reads.describe(Resources.checked(resource)));
    }

    /**
     * Plans a change, and asks the brokers to validate it. Changes nothing.
     *
     * <p>The plan is refused for a misspelled key or listener name, a listener prefix on a key of the whole broker, a static key, and a
     * value that brokers reject. It is also refused for a cluster default that a broker overrides (see {@link
     * ConfigUpdate#keepBrokerOverrides()}), and for a cleanup policy or retention that would lose the state of an internal topic.
     *
     * <p>A change of listeners, TLS or SASL settings has the risk {@link Risk#AVAILABILITY}, unless it only adds a TLS protocol or cipher
     * suite. The same risk applies to a replication throttle below 1,024 bytes per second, and to a connection limit that is lowered
     * below 10,000 in total, 1,000 per address or 100 new connections per second. A limit that is lowered but stays above these values
     * only gets a note, as does a broker key that Quorate does not know.
     *
     * <p>Lowering {@code producer.id.expiration.ms} below two minutes has the risk {@link Risk#PRODUCER_BREAK}. A thread count above twice
     * or below half the value in a broker's file can make a KRaft broker ignore its dynamic configs at its next start (KAFKA-20890). Such a
     * count has the risk {@link Risk#DATA_LOSS} if the broker would then keep fewer records.
     *
     * <p>A write of {@code min.insync.replicas} clears eligible leader replicas. Consent to that covers the topics that were offline in
     * the plan. If another topic goes offline, the plan is stale. Before Kafka 4.2, writing the cluster's default while these replicas are
     * enabled also has the risk {@link Risk#AVAILABILITY}, because a node may then fail to start (KAFKA-19497).
     *
     * <p>What cannot be read counts as the worst case: hidden topics, their configs, and a default that a topic would inherit after a
     * removal. A change of the cluster's defaults also assumes the worst of a broker that is down. To read a topic's defaults without an
     * ACL on the cluster, Quorate has each of its brokers describe the topic to a short-lived client, within 5 s. With your own {@code
     * Admin}, no such client can be created. If a broker is not read, the plan shows the value that another broker reported. If that
     * broker leads a partition whose log may hold records that the new retention or cleanup policy deletes, the risk is {@link Risk#DATA_LOSS}.
     *
     * <p>A KRaft controller takes {@code unclean.leader.election.enable} from the topic, then from the dynamic value of its own node,
     * then from the cluster's default, and last from its own file. A cluster default of {@code true} counts as already on, although a
     * dynamic value for the controller's node could override it.
     *
     * <p>These changes may turn unclean elections on for a topic: setting {@code true} on it, even if the brokers' files have that value,
     * and removing its {@code false}, unless the cluster's default is {@code false}. These may turn them on for every topic without an
     * override: setting {@code true} as the cluster's default, removing that default's {@code false}, and setting {@code true} for a broker
     * that is also a controller, or with ZooKeeper for any broker. Such a change has the risk {@link Risk#DATA_LOSS} if a partition of
     * those topics has no leader or a topic is hidden. It has the risk {@link Risk#DURABILITY} if their brokers reported {@code false}
     * before and will report {@code true}. If neither applies, the plan has a note.
     *
     * <p>If a leader's defaults cannot be read, a new size limit or compaction counts as deleting any record that its log holds.
     *
     * @param change the configs to set and remove
     * @return the effective values before and after, the risks, and any reasons why the change is refused
     * @throws ClusterReadException if the resource's configs could not be read, the topic does not exist, or the broker is not running
     */
    public ConfigPlan plan(ConfigUpdate change) {
        return plan(reads.forPlan(change), change);
    }

    private ConfigPlan plan(ObservedConfigs seen, ConfigUpdate change) {
        return ConfigPlanner.plan(
                seen, change, writes -> new ConfigRun(calls, reads, time).validate(change.resource(), writes));
    }

    /**
     * Plans the rollback of an applied plan, for example to restore a logger's previous level. Changes nothing.
     *
     * @param applied the plan to undo
     * @return the rollback plan. It is refused if a previous value was sensitive and is therefore unknown. It is also refused if a value
     *     has changed again since the original plan was applied
     * @throws ClusterReadException in the same cases as {@link #plan}
     */
    public ConfigPlan planUndo(ConfigPlan applied) {
        ConfigUpdate back = applied.basis().undo();
        ObservedConfigs seen = reads.forPlan(back);
        return plan(seen, back).refusing(applied.basis().objectionsToUndo(seen));
    }

    /**
     * Applies a plan atomically, and waits up to 10 s until brokers report the new values. This method first checks the plan against the
     * current configs. Nothing is written if the plan is refused, belongs to another cluster, has a risk that you did not accept, or is
     * stale. A plan is stale if a value has changed since planning, or if the change now has a risk that the plan did not show.
     *
     * @param plan the plan from {@link #plan}
     * @param accepted the risks in {@link ConfigPlan#risks()} that you accept; a risk that the plan does not have is ignored
     * @return a success if the values were read back; for a sensitive value, only its presence is verified
     */
    public CombinedResult apply(ConfigPlan plan, Risk... accepted) {
        // Kafka changes all keys of a resource together, so the change is one step.
        ChangeResult write = new ConfigRun(calls, reads, time).apply(plan, Set.copyOf(Arrays.asList(accepted)));
        return new CombinedResult(write.describe(), List.of(write));
    }

    /**
     * Like {@link #apply(ConfigPlan, Risk...)}, with consents such as the plan's {@link ConfigPlan#requiredConsents()}.
     *
     * @param plan the plan
     * @param consents the risks that you accept; only those for the plan's resource count
     * @return a success only if brokers report the new values
     */
    public CombinedResult apply(ConfigPlan plan, Collection<? extends Consent> consents) {
        return apply(
                plan,
                consents.stream()
                        .filter(consent ->
                                consent.subject().text().equals(plan.subject().text()))
                        .map(Consent::risk)
                        .toArray(Risk[]::new));
    }
}
