groups:
- name: quorate
  rules:
  - alert: KafkaHealthNotReported
    expr: "(max by (cluster) (max_over_time(kafka_health_snapshot_age_seconds{cluster!=\"\"}[1d])) unless on (cluster) kafka_health_snapshot_age_seconds{cluster!=\"\"}) or (max by (job) (max_over_time(kafka_health_snapshot_age_seconds{cluster=\"\"}[1d])) unless on (job) kafka_health_snapshot_age_seconds{cluster=\"\"}) or on () absent(kafka_health_snapshot_age_seconds)"
    for: "5m"
    labels:
      severity: critical
    annotations:
      summary: "No health metrics are reported for the cluster"
      action: "Check whether the application that runs the monitor is up and is scraped. If the cluster was retired or renamed, silence this alert for a day, or remove the rules that were generated for it."
  - alert: KafkaHealthBlind
    expr: "kafka_health_snapshot_age_seconds > 60"
    for: "1m"
    labels:
      severity: critical
    annotations:
      summary: "The monitor took its last snapshot {{ $value | humanizeDuration }} ago"
      action: "Check the log and the threads of the application that runs the monitor."
  - alert: KafkaHealthUnknown
    expr: "kafka_health_status{status=\"unknown\"} == 1"
    for: "2m"
    labels:
      severity: critical
    annotations:
      summary: "The health of the cluster is unknown"
      action: "Treat it as down until it responds. Check the brokers, the network and the permissions of the monitor's principal."
  - alert: KafkaHealthCritical
    expr: "label_replace(kafka_health_status{status=\"critical\"} == 1 or ignoring (status) (max without (status) (max_over_time(kafka_health_status{status=\"critical\"}[3m])) == 1 and ignoring (status) kafka_health_status{status=\"unknown\"} == 1 unless max without (alertname, alertstate, severity, status) (ALERTS{alertname=\"KafkaHealthUnknown\",alertstate=\"firing\"})), \"status\", \"critical\", \"status\", \".*\")"
    for: "5m"
    labels:
      severity: critical
    annotations:
      summary: "The cluster is in a critical state"
      action: "Read the findings of the monitor: each says what it means and what to do."
  - alert: KafkaMetricsLeftOut
    expr: "kafka_health_series_left_out > 0"
    for: "1h"
    labels:
      severity: info
    annotations:
      summary: "{{ $value }} series of {{ $labels.metric }} are over the limit and not shown"
      action: "Raise the limit in ClusterMetrics, or use only the totals."
  - alert: KafkaHealthFinding
    expr: "max without (severity) (kafka_health_findings{severity!=\"info\",finding!~\"cluster-unreachable|quorum-unreadable|quorum-without-leader|quorum-degraded|brokers-missing|racks-missing|partitions-offline|partitions-under-min-isr|partitions-at-min-isr|log-dirs-failed|throttles-left-behind\"}) > 0 unless ignoring (severity) (kafka_health_findings{finding=\"log-dirs-filling\"} and ignoring (finding, severity, broker_id, dir, topic) kafka_log_dir_usable_ratio < 0.15) unless ignoring (severity) (kafka_health_findings{finding=\"partitions-under-replicated\"} and ignoring (finding, severity, broker_id, dir, topic) kafka_under_replicated_partitions{topic=\"__total__\"} > 0)"
    for: "10m"
    labels:
      severity: warning
    annotations:
      summary: "The monitor reports {{ $labels.finding }}"
      action: "Read that finding of the monitor: it says what is affected and what to do. docs/health.md lists all findings."
  - alert: KafkaQuorumUnavailable
    expr: "kafka_quorum_available == 0"
    for: "1m"
    labels:
      severity: critical
    annotations:
      summary: "The controller quorum has no leader, or is unreachable"
      action: "No topics can be created, replicas moved or leaders elected, and other metrics may be stale. If most controllers have lost their disks, restart no node, and see docs/on-call.md. Otherwise start controllers until a majority is running."
  - alert: KafkaQuorumVoterLagging
    expr: "sum without (state) (kafka_quorum_voters{state!=\"caught_up\"}) > 0"
    for: "2m"
    labels:
      severity: warning
    annotations:
      summary: "{{ $value }} voters of the quorum are not caught up"
      action: "Start or replace the controllers that are down. Do not restart one that is caught up."
  - alert: KafkaBrokerOffline
    expr: "min without (host, port) (kafka_broker_online) == 0"
    for: "2m"
    labels:
      severity: warning
    annotations:
      summary: "Broker {{ $labels.broker_id }} is not online"
      action: "Start it. Free space on a full disk first. With a new disk, first recover the offline partitions that have another replica, then format it (KRaft), never with the founding command of a dynamic quorum. If the broker will not come back, move its replicas and unregister it."
  - alert: KafkaBrokersMissing
    expr: "kafka_cluster_brokers < kafka_cluster_brokers_expected"
    for: "2m"
    labels:
      severity: warning
    annotations:
      summary: "Only {{ $value }} brokers are online"
      action: "Start the brokers that are missing. Free space on a full disk first. With a new disk, first recover the offline partitions that have another replica, then format it (KRaft), never with the founding command of a dynamic quorum."
  - alert: KafkaLogDirFailed
    expr: "kafka_log_dir_online == 0"
    for: "1m"
    labels:
      severity: critical
    annotations:
      summary: "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} failed"
      action: "If the disk is full or can be repaired, fix that and restart the broker. Otherwise first recover the offline partitions that have another replica. Then stop the broker, replace the disk, format it (KRaft: kafka-storage format --ignore-formatted; on a controller of a dynamic quorum, add --no-initial-controllers) and start the broker."
  - alert: KafkaLogDirFull
    expr: "kafka_log_dir_usable_ratio < 0.05"
    for: "2m"
    labels:
      severity: critical
    annotations:
      summary: "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} has {{ $value | humanizePercentage }} left"
      action: "Act now: a full log dir takes all its replicas offline. Plan the goal that the finding log-dirs-filling names. To free space in place, delete files that are not Kafka's, expand the volume, or shorten the retention of the largest topics."
  - alert: KafkaLogDirFilling
    expr: "kafka_log_dir_usable_ratio < 0.15"
    for: "10m"
    labels:
      severity: warning
    annotations:
      summary: "Log dir {{ $labels.dir }} of broker {{ $labels.broker_id }} has {{ $value | humanizePercentage }} left"
      action: "Plan the goal that the finding log-dirs-filling names. To free space in place, delete files that are not Kafka's, expand the volume, or shorten the retention of the largest topics."
  - alert: KafkaPartitionsOffline
    expr: "kafka_offline_partitions{topic=\"__total__\"} > 0"
    for: "1m"
    labels:
      severity: critical
    annotations:
      summary: "{{ $value }} partitions have no leader: they cannot be read or written"
      action: "Start the broker that the monitor names first, if its disk is intact: an empty one can erase the other replicas. An unclean election loses records."
  - alert: KafkaPartitionsUnderMinIsr
    expr: "kafka_under_min_isr_partitions{topic=\"__total__\"} > 0"
    for: "2m"
    labels:
      severity: critical
    annotations:
      summary: "{{ $value }} partitions refuse writes with acks=all"
      action: "Restore their replicas, or reassign them. Lowering min.insync.replicas risks acknowledged records."
  - alert: KafkaPartitionsAtMinIsr
    expr: "kafka_at_min_isr_partitions{topic=\"__total__\"} > 0"
    for: "10m"
    labels:
      severity: warning
    annotations:
      summary: "{{ $value }} partitions will refuse writes if one more replica is lost"
      action: "Do not restart any broker. Restore the missing replicas, or reassign them."
  - alert: KafkaPartitionsUnderReplicated
    expr: "kafka_under_replicated_partitions{topic=\"__total__\"} > 0"
    for: "15m"
    labels:
      severity: warning
    annotations:
      summary: "{{ $value }} partitions have been under-replicated for longer than a restart takes"
      action: "Read the monitor's diagnosis: a broker, a log dir, a throttle, or a replica far behind."
  - alert: KafkaIsrUnstable
    expr: "rate(kafka_isr_shrink_events_total{topic=\"__total__\"}[10m]) > 0"
    for: "30m"
    labels:
      severity: warning
    annotations:
      summary: "ISRs have kept shrinking for half an hour"
      action: "Look for a slow disk, long JVM pauses or packet loss."
  - alert: KafkaReassignmentLasts
    expr: "kafka_reassigning_partitions{topic=\"__total__\"} > 0"
    for: "6h"
    labels:
      severity: warning
    annotations:
      summary: "{{ $value }} partitions are still being moved"
      action: "Check whether a throttle is too low, or whether the tool that moved them has died."
  - alert: KafkaThrottleLeftBehind
    expr: "kafka_health_findings{finding=\"throttles-left-behind\",severity=\"warning\"} > 0"
    for: "30m"
    labels:
      severity: warning
    annotations:
      summary: "A replication throttle is set, but no reassignment is in progress"
      action: "Remove it: replicas that fall behind cannot catch up under it."
  - alert: KafkaGroupStalled
    expr: "label_replace((max without (status) (max_over_time(kafka_group_status{status=~\"stalled|stopped\"}[3m])) == 1 unless ignoring (status) kafka_group_status{status!~\"stalled|stopped|unknown\"} == 1) and (max without (alertname, alertstate, severity, status) (ALERTS{alertname=\"KafkaGroupStalled\",alertstate=\"firing\"}) or (max without (status) (max_over_time(kafka_group_status{status=\"stalled\"}[6m])) == 1 unless max without (alertname, alertstate, severity, status) (ALERTS{alertname=\"KafkaGroupStopped\",alertstate=\"firing\"}))), \"status\", \"stalled\", \"status\", \".*\")"
    for: "10m"
    labels:
      severity: warning
    annotations:
      summary: "Group {{ $labels.group }} has lag and is not committing offsets"
      action: "Look for a record that it cannot process, a processing step that hangs, or an application that keeps crashing."
  - alert: KafkaGroupStopped
    expr: "label_replace((max without (status) (max_over_time(kafka_group_status{status=~\"stalled|stopped\"}[3m])) == 1 unless ignoring (status) kafka_group_status{status!~\"stalled|stopped|unknown\"} == 1) and (max without (alertname, alertstate, severity, status) (ALERTS{alertname=\"KafkaGroupStopped\",alertstate=\"firing\"}) or (max without (status) (max_over_time(kafka_group_status{status=\"stopped\"}[6m])) == 1 unless max without (alertname, alertstate, severity, status) (ALERTS{alertname=\"KafkaGroupStalled\",alertstate=\"firing\"}))), \"status\", \"stopped\", \"status\", \".*\")"
    for: "10m"
    labels:
      severity: warning
    annotations:
      summary: "Group {{ $labels.group }} has lag, and no members that make progress"
      action: "Start its application if it is down. If it keeps crashing, look for a record that it cannot process. A running job may have no members, and a small lag may be only transaction markers."
  - alert: KafkaGroupLosingRecords
    expr: "max_over_time(kafka_group_losing_records[15m]) == 1"
    for: "0m"
    labels:
      severity: warning
    annotations:
      summary: "Group {{ $labels.group }} lost records: they were deleted before it had consumed them"
      action: "Unless the topic was purged on purpose, raise its retention, then add consumers or make them faster."
  - alert: KafkaGroupRewound
    expr: "kafka_group_status{status=\"rewound\"} == 1"
    for: "0m"
    labels:
      severity: info
    annotations:
      summary: "The committed offsets of group {{ $labels.group }} moved backwards"
      action: "It is reprocessing records. Check whether its offsets were reset on purpose."
