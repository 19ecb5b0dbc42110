apiVersion: v1
kind: Service
metadata:
  name: kafka-nodes
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
spec:
  clusterIP: None
  # Nodes must resolve each other before they are ready, or none becomes ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
  ports:
  - name: client
    port: 9092
  - name: controller
    port: 9093
---
apiVersion: v1
kind: Service
metadata:
  name: kafka-bootstrap
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
spec:
  selector:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
    quorate.io/broker: "yes"
  ports:
  - name: client
    port: 9092
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kafka-brokers
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
spec:
  # All pods but one, in sync or not. While retiring nodes still run, generate this file with forbidEvictions().
  minAvailable: 2
  # Covers all pods. After you apply this, delete the budget kafka-controllers if it exists.
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka
      app.kubernetes.io/instance: kafka
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kafka
      app.kubernetes.io/instance: kafka
  policyTypes:
  - Ingress
  # Kafka nodes can reach all listeners; other pods can reach only the client listeners.
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: kafka
          app.kubernetes.io/instance: kafka
    ports:
    - protocol: TCP
      port: 9092
    - protocol: TCP
      port: 9093
  - ports:
    - protocol: TCP
      port: 9092
---
# Generated for a NEW cluster, and only for its first start: with an empty disk, the format command could
# found it again and erase data. Once it runs, replace these files and that command with those of
# ClusterTopology.changeFrom, even if the topology is unchanged. Then recreate containers one at a time.
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka-node
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
data:
  kafka-node-0.properties: |
    # Node 1 of kafka, Kafka 4.4.0.
    # Generated for a NEW cluster, and only for its first start: with an empty disk, the format command could
    # found it again and erase data. Once it runs, replace these files and that command with those of
    # ClusterTopology.changeFrom, even if the topology is unchanged. Then recreate containers one at a time.

    # The roles of this node. Brokers and controllers share one id space, and an id never changes after formatting.
    process.roles=broker,controller
    node.id=1
    controller.listener.names=CONTROLLER

    # Used to discover the controllers. The voters are stored in the metadata log, and can change at run time.
    controller.quorum.bootstrap.servers=kafka-node-0.kafka-nodes.kafka.svc.cluster.local:22001,kafka-node-1.kafka-nodes.kafka.svc.cluster.local:22002,kafka-node-2.kafka-nodes.kafka.svc.cluster.local:22003

    # If true, a controller regains its vote after a lost disk. A retired one also rejoins if it is started.
    controller.quorum.auto.join.enable=true
    listeners=CLIENT://127.0.0.1:21001,CONTROLLER://127.0.0.1:22001

    # The addresses that clients and other nodes connect to: they must be reachable from there.
    advertised.listeners=CLIENT://kafka-node-0.kafka-nodes.kafka.svc.cluster.local:21001,CONTROLLER://kafka-node-0.kafka-nodes.kafka.svc.cluster.local:22001
    listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT
    inter.broker.listener.name=CLIENT

    # Use a subdirectory of the mount point: a lost+found directory would stop the broker.
    log.dirs=/proc/self/cwd/data
    default.replication.factor=3

    # One less than the replication factor: acks=all writes continue with one broker down, and each record is on two brokers.
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    transaction.state.log.replication.factor=3
    transaction.state.log.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    unclean.leader.election.enable=false
    auto.create.topics.enable=false
    offsets.topic.num.partitions=3
  kafka-node-1.properties: |
    # Node 2 of kafka, Kafka 4.4.0.
    # Generated for a NEW cluster, and only for its first start: with an empty disk, the format command could
    # found it again and erase data. Once it runs, replace these files and that command with those of
    # ClusterTopology.changeFrom, even if the topology is unchanged. Then recreate containers one at a time.

    # The roles of this node. Brokers and controllers share one id space, and an id never changes after formatting.
    process.roles=broker,controller
    node.id=2
    controller.listener.names=CONTROLLER

    # Used to discover the controllers. The voters are stored in the metadata log, and can change at run time.
    controller.quorum.bootstrap.servers=kafka-node-0.kafka-nodes.kafka.svc.cluster.local:22001,kafka-node-1.kafka-nodes.kafka.svc.cluster.local:22002,kafka-node-2.kafka-nodes.kafka.svc.cluster.local:22003

    # If true, a controller regains its vote after a lost disk. A retired one also rejoins if it is started.
    controller.quorum.auto.join.enable=true
    listeners=CLIENT://127.0.0.1:21002,CONTROLLER://127.0.0.1:22002

    # The addresses that clients and other nodes connect to: they must be reachable from there.
    advertised.listeners=CLIENT://kafka-node-1.kafka-nodes.kafka.svc.cluster.local:21002,CONTROLLER://kafka-node-1.kafka-nodes.kafka.svc.cluster.local:22002
    listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT
    inter.broker.listener.name=CLIENT

    # Use a subdirectory of the mount point: a lost+found directory would stop the broker.
    log.dirs=/proc/self/cwd/data
    default.replication.factor=3

    # One less than the replication factor: acks=all writes continue with one broker down, and each record is on two brokers.
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    transaction.state.log.replication.factor=3
    transaction.state.log.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    unclean.leader.election.enable=false
    auto.create.topics.enable=false
    offsets.topic.num.partitions=3
  kafka-node-2.properties: |
    # Node 3 of kafka, Kafka 4.4.0.
    # Generated for a NEW cluster, and only for its first start: with an empty disk, the format command could
    # found it again and erase data. Once it runs, replace these files and that command with those of
    # ClusterTopology.changeFrom, even if the topology is unchanged. Then recreate containers one at a time.

    # The roles of this node. Brokers and controllers share one id space, and an id never changes after formatting.
    process.roles=broker,controller
    node.id=3
    controller.listener.names=CONTROLLER

    # Used to discover the controllers. The voters are stored in the metadata log, and can change at run time.
    controller.quorum.bootstrap.servers=kafka-node-0.kafka-nodes.kafka.svc.cluster.local:22001,kafka-node-1.kafka-nodes.kafka.svc.cluster.local:22002,kafka-node-2.kafka-nodes.kafka.svc.cluster.local:22003

    # If true, a controller regains its vote after a lost disk. A retired one also rejoins if it is started.
    controller.quorum.auto.join.enable=true
    listeners=CLIENT://127.0.0.1:21003,CONTROLLER://127.0.0.1:22003

    # The addresses that clients and other nodes connect to: they must be reachable from there.
    advertised.listeners=CLIENT://kafka-node-2.kafka-nodes.kafka.svc.cluster.local:21003,CONTROLLER://kafka-node-2.kafka-nodes.kafka.svc.cluster.local:22003
    listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT
    inter.broker.listener.name=CLIENT

    # Use a subdirectory of the mount point: a lost+found directory would stop the broker.
    log.dirs=/proc/self/cwd/data
    default.replication.factor=3

    # One less than the replication factor: acks=all writes continue with one broker down, and each record is on two brokers.
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    transaction.state.log.replication.factor=3
    transaction.state.log.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    unclean.leader.election.enable=false
    auto.create.topics.enable=false
    offsets.topic.num.partitions=3
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka-node
  namespace: kafka
  labels:
    app.kubernetes.io/name: kafka
    app.kubernetes.io/instance: kafka
spec:
  serviceName: kafka-nodes
  replicas: 3
  # No pod is ready before there is a quorum, so pods must start in parallel.
  podManagementPolicy: Parallel
  # Check the ISR before you restart pods: Kubernetes does not.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka
      app.kubernetes.io/instance: kafka
      quorate.io/set: kafka-node
      quorate.io/broker: "yes"
      quorate.io/controller: "yes"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kafka
        app.kubernetes.io/instance: kafka
        quorate.io/set: kafka-node
        quorate.io/broker: "yes"
        quorate.io/controller: "yes"
    spec:
      # Otherwise every Service whose name starts with kafka adds KAFKA_* variables.
      enableServiceLinks: false
      # A controlled shutdown moves leaders first; a killed broker needs a long log recovery.
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/name: kafka
                app.kubernetes.io/instance: kafka
                quorate.io/broker: "yes"
            topologyKey: kubernetes.io/hostname
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        # Kubernetes nodes may have no zone label.
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: kafka
            app.kubernetes.io/instance: kafka
            quorate.io/controller: "yes"
      initContainers:
      - name: format
        image: apache/kafka:4.4.0
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
        # Runs on every start: formatted storage is left unchanged, and storage of another cluster is rejected.
        command:
        - sh
        - "-c"
        - "exec /opt/kafka/bin/kafka-storage.sh format --ignore-formatted --cluster-id q1Sh-9_ISia_zwGINzRvyQ --config /etc/quorate/${HOSTNAME}.properties --initial-controllers 1@kafka-node-0.kafka-nodes.kafka.svc.cluster.local:22001:iQL2jKvBM3u22R9OY1S6Bg,2@kafka-node-1.kafka-nodes.kafka.svc.cluster.local:22002:kkSLMk0mOCqQmY6zSVgd9g,3@kafka-node-2.kafka-nodes.kafka.svc.cluster.local:22003:TcxJU21mObiv0X5UBaIroA"
        # A ResourceQuota requires these. They add nothing to the pod's total, because Kafka starts afterwards.
        resources:
          requests:
            cpu: "1000m"
            memory: "4096Mi"
          limits:
            memory: "4096Mi"
        volumeMounts:
        - name: config
          mountPath: /etc/quorate
          readOnly: true
        - name: data-0
          mountPath: /proc/self/cwd/data
          subPath: data
      containers:
      - name: kafka
        image: apache/kafka:4.4.0
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
        command:
        - sh
        - "-c"
        - "exec /opt/kafka/bin/kafka-server-start.sh /etc/quorate/${HOSTNAME}.properties"
        env:
        - name: KAFKA_HEAP_OPTS
          value: "-Xms1024m -Xmx1024m"
        ports:
        - name: client
          containerPort: 21001
        - name: controller
          containerPort: 22001
        resources:
          requests:
            cpu: "1000m"
            memory: "4096Mi"
          limits:
            memory: "4096Mi"
        # A broker opens its port only after log recovery, so allow a day.
        startupProbe:
          tcpSocket:
            port: client
          periodSeconds: 10
          failureThreshold: 8640
        # There is no liveness probe: it would repeatedly kill a broker during log recovery.
        readinessProbe:
          tcpSocket:
            port: client
          periodSeconds: 10
          failureThreshold: 3
        volumeMounts:
        - name: config
          mountPath: /etc/quorate
          readOnly: true
        - name: data-0
          mountPath: /proc/self/cwd/data
          subPath: data
      volumes:
      - name: config
        configMap:
          name: kafka-node
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
  - metadata:
      name: data-0
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: "100Gi"
