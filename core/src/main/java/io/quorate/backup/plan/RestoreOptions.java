// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.internal.risk.ElrImpact;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Options that control what the restore of a backup may do. A restore has sections, such as topics or configs. Each section has one step
 * for each item, such as a single topic. Immutable.
 */
public final class RestoreOptions {
    private final Set<RestoreSection> sections;
    private final OffsetRestore offsets;
    private final Placement placement;
    private final boolean acceptsUncheckedRecordTimes;
    private final boolean acceptsAccessRisks;
    private final Set<Risk> minIsrRisks;
    private final Map<String, Set<Risk>> consents;
    private final Set<String> skipped;
    private final boolean acceptsAll;
    private final Optional<RestoreSelection> selection;

    private RestoreOptions(Builder builder) {
        this.acceptsAll = builder.acceptsAll;
        this.selection = builder.selection;
        this.sections = Collections.unmodifiableSet(builder.sections);
        this.offsets = builder.offsets;
        this.placement = builder.placement;
        this.acceptsUncheckedRecordTimes = builder.acceptsUncheckedRecordTimes;
        this.acceptsAccessRisks = builder.acceptsAccessRisks;
        this.minIsrRisks = builder.minIsrRisks;
        this.consents = Map.copyOf(builder.consents);
        this.skipped = Set.copyOf(builder.skipped);
    }

    /** {@return the default options} */
    public static RestoreOptions defaults() {
        return builder().build();
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return a builder that starts with these options} */
    public Builder toBuilder() {
        Builder copy = builder()
                .sections(sections)
                .offsets(offsets)
                .placement(placement)
                .minIsrRisks(minIsrRisks);
        copy.acceptsUncheckedRecordTimes = acceptsUncheckedRecordTimes;
        copy.acceptsAccessRisks = acceptsAccessRisks;
        copy.acceptsAll = acceptsAll;
        copy.selection = selection;
        copy.consents.putAll(consents);
        copy.skipped.addAll(skipped);
        return copy;
    }

    /** {@return the sections to restore} */
    public Set<RestoreSection> sections() {
        return sections;
    }

    /** {@return how committed offsets are restored} */
    public OffsetRestore offsets() {
        return offsets;
    }

    /** {@return how the replicas of new topics are assigned} */
    public Placement placement() {
        return placement;
    }

    /**
     * Returns the risks that are accepted for one step.
     *
     * @param item the item that the step applies to
     * @return the risks from {@link Builder#consent}, {@link Builder#acceptAccessRisks} and
     *     {@link Builder#minIsrRisks}
     */
    public Set<Risk> acceptedRisks(RestoreItem item) {
        Set<Risk> accepted = new HashSet<>(
                acceptsAll
                        ? EnumSet.allOf(Risk.class)
                        : consents.getOrDefault(item.subject().text(), Set.of()));
        if (item instanceof RestoreItem.OfConfigs config && config.key().equals(Optional.of(ElrImpact.CONFIG))) {
            accepted.addAll(minIsrRisks);

        } else if (acceptsAccessRisks && item.section().isAclsOrQuotas()) {
            accepted.add(Risk.AVAILABILITY);
        }
        return Set.copyOf(accepted);
    }

    RestoreOptions withEveryConsent() {
        Builder all = builder().sections(sections).offsets(offsets).placement(placement);
        all.acceptsAll = true;
        all.selection = selection;
        return all.build();
    }

    Optional<RestoreSelection> selection() {
        return selection;
    }

    boolean acceptsUncheckedRecordTimes() {
        return acceptsUncheckedRecordTimes;
    }

    boolean skips(RestoreItem item) {
        return skipped.contains(item.subject().text());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RestoreOptions that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return "restore of " + sections
                + selection
                        .map(only -> " of topics " + new TreeSet<>(only.topics()) + " and groups "
                                + new TreeSet<>(only.groups()))
                        .orElse("")
                + ", with offsets " + offsets;
    }

    private List<?> values() {
        return List.of(
                sections,
                offsets,
                placement,
                minIsrRisks,
                consents,
                skipped,
                acceptsAll,
                selection,
                acceptsUncheckedRecordTimes,
                acceptsAccessRisks);
    }

    /** Builds {@link RestoreOptions}. Not thread-safe. */
    public static final class Builder {
        private Set<RestoreSection> sections = EnumSet.allOf(RestoreSection.class);
        private OffsetRestore offsets = OffsetRestore.EXACT;
        private Placement placement = Placement.BROKERS_CHOOSE;
        private boolean acceptsUncheckedRecordTimes;
        private boolean acceptsAccessRisks;
        private boolean acceptsAll;
        private Optional<RestoreSelection> selection = Optional.empty();
        private Set<Risk> minIsrRisks = Set.of();
        private final Map<String, Set<Risk>> consents = new HashMap<>();
        private final Set<String> skipped = new HashSet<>();

        private Builder() {}

        /**
         * Sets the sections to restore. By default, all sections are restored.
         *
         * @param wanted the sections; at least one
         * @return this builder
         * @throws IllegalArgumentException if the set is empty
         */
        public Builder sections(Set<RestoreSection> wanted) {
            if (wanted.isEmpty()) {
                throw new IllegalArgumentException("sections must name at least one of "
                        + EnumSet.allOf(RestoreSection.class) + ", but names none");
            }
            this.sections = EnumSet.copyOf(wanted);
            return this;
        }

        /**
         * Limits the restore to these topics and groups, with their configs. Offsets are restored if their topic or their group is named.
         * Broker configs, ACLs, quotas and users are left alone. Planning throws an {@link IllegalArgumentException} for a name that is not
         * in the backup. By default, everything in the backup is restored, including resources that were deliberately deleted after the
         * backup was taken.
         *
         * <p>The plan reports the gaps of a group only if the group is named, or if the backup has one of its offsets in a named topic. So
         * if the backup is not {@linkplain io.quorate.backup.ClusterBackup#isComplete() complete}, look for other groups in its gaps.
         *
         * @param topics the names of topics; empty for none
         * @param groups the ids of groups; empty for none
         * @return this builder
         */
        public Builder only(Set<String> topics, Set<String> groups) {
            this.selection = Optional.of(new RestoreSelection(Set.copyOf(topics), Set.copyOf(groups)));
            return this;
        }

        /**
         * Sets how committed offsets are restored. The default is {@link OffsetRestore#EXACT}.
         *
         * @param how the offset restore strategy
         * @return this builder
         */
        public Builder offsets(OffsetRestore how) {
            this.offsets = Objects.requireNonNull(how, "how");
            return this;
        }

        /**
         * Sets how the replicas of new topics are assigned. The default is {@link Placement#BROKERS_CHOOSE}.
         *
         * @param who the placement strategy
         * @return this builder
         */
        public Builder placement(Placement who) {
            this.placement = Objects.requireNonNull(who, "who");
            return this;
        }

        /**
         * Lets {@link OffsetRestore#BY_TIMESTAMP} move groups forward by every time that the backup did not check for transaction markers.
         * A group can then skip records in a topic that had transactions. By default, such a step is refused. If the target shows signs of
         * a skip, the step still needs its own {@link #consent}.
         *
         * @return this builder
         */
        public Builder acceptUncheckedRecordTimes() {
            this.acceptsUncheckedRecordTimes = true;
            return this;
        }

        /**
         * Accepts {@link Risk#AVAILABILITY} for all ACLs and quotas, so revoked access may return, and running clients may be denied or
         * throttled. By default, a target that has topics needs that {@link #consent} for each ACL, for each quota that has another value
         * there, and for each new quota that tightens a client's limit. An ACL whose host is a CIDR range needs it on any target, if only
         * one of the two clusters is known to enforce ranges.
         *
         * <p>Use this to finish an interrupted restore to a new cluster, which has topics by then.
         *
         * @return this builder
         */
        public Builder acceptAccessRisks() {
            this.acceptsAccessRisks = true;
            return this;
        }

        /**
         * Accepts the given risks for steps that restore {@code min.insync.replicas}. Such a change can be risky, for example, while a
         * broker is down. If not set, a risky change is refused, and the refusal names its risks.
         *
         * @param risks the accepted risks, for all topics and brokers
         * @return this builder
         */
        public Builder minIsrRisks(Set<Risk> risks) {
            this.minIsrRisks = Set.copyOf(risks);
            return this;
        }

        /**
         * Accepts the risks of one step, so that the step is applied instead of refused. The refusal message shows the arguments to pass.
         * Calls are cumulative, and an unnecessary call has no effect.
         *
         * @param subject the text of the {@link RestoreStep#subject()} of the refused step, such as {@code "configs of topic orders retention.ms"} for
         *     the step that restores {@code retention.ms} of the topic {@code orders}
         * @param risks the accepted risks; the step stays refused if it has a risk that is not accepted
         * @return this builder
         */
        public Builder consent(String subject, Risk... risks) {
            Set<Risk> all = new HashSet<>(List.of(risks));
            all.addAll(consents.getOrDefault(subject, Set.of()));
            consents.put(Objects.requireNonNull(subject, "subject"), all);
            return this;
        }

        /**
         * Accepts risks, such as the {@link RestorePlan#requiredConsents()} of an earlier plan. Calls are cumulative, and an unnecessary
         * consent has no effect.
         *
         * @param given the consents
         * @return this builder
         */
        public Builder consent(Collection<? extends Consent> given) {
            given.forEach(consent -> consent(consent.subject().text(), consent.risk()));
            return this;
        }

        /**
         * Skips the given step if it is refused. The step is then reported as {@link RestoreStep.NotPossible}, which is a warning, and the
         * restore can succeed without it. Calls are cumulative. Has no effect on a step that is not refused.
         *
         * @param subject the text of the {@link RestoreStep#subject()} of the refused step, such as {@code group billing}
         * @return this builder
         */
        public Builder skipIfRefused(String subject) {
            skipped.add(Objects.requireNonNull(subject, "subject"));
            return this;
        }

        /** {@return the options} */
        public RestoreOptions build() {
            return new RestoreOptions(this);
        }
    }
}
