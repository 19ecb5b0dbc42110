// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.cluster.Gap;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Subject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Tells {@link OffsetRules} which saved times the backup has not checked for transaction markers. */
final class UncheckedTimes {
    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final Map<Subject, Gap> gapsBySubject = new HashMap<>();
    private final Set<RestoreItem> marked = new HashSet<>();

    UncheckedTimes(ClusterBackup backup, RestoreTarget target) {
        this.backup = backup;
        this.target = target;
        backup.gaps().forEach(gap -> gapsBySubject.put(gap.subject(), gap));
        backup.groups()
                .orElse(Map.of())
                .forEach((id, group) -> group.uncheckedRecordTimes()
                        .forEach(partition -> marked.add(new RestoreItem.OfGroup(id, Optional.of(partition)))));
    }

    /** Returns why the time of a group's offset may be that of a marker, if the check failed or could not be tried. */
    Optional<String> findCause(RestoreItem item, TopicPartition partition, long offset) {
        Gap failed = gapsBySubject.get(GapSubjects.markerCheckSubject(partition, offset));
        if (failed != null) {
            return Optional.of(failed.cause());
        }
        return marked.contains(item) && !hasBrokerTimes(partition.topic())
                ? Optional.of("the backup could not check it; that needs Quorate.connect and READ on the topic")
                : Optional.empty();
    }

    /** A record that follows a marker gets a later time from the brokers of either cluster. */
    private boolean hasBrokerTimes(String topic) {
        ConfigBackup saved = backup.configs(ConfigScope.TOPIC).orElse(Map.of()).getOrDefault(topic, ConfigBackup.NONE);
        return EffectiveConfigs.of(saved.values()).usesLogAppendTime()
                || EffectiveConfigs.of(target.state(), topic).usesLogAppendTime();
    }
}
