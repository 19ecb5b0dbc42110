---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  annotations:
    quorate.io/upgraded-containers: "kafka"
    quorate.io/provisional-image: "platform/kafka:1.3.1"
    quorate.io/former-image: "platform/kafka:1.2.1"
    quorate.io/image-releases: "platform/kafka:1.3.1=4.3.1,platform/kafka:1.2.1=4.2.1"
    quorate.io/upgrade-owner: "3af90a17-4ec4-4675-be17-d8a1dbdc6922/1"
    quorate.io/provisional-image-run: "3af90a17-4ec4-4675-be17-d8a1dbdc6922"
    quorate.io/found-releases: "platform/kafka:1.2.1=4.2.1"
  name: "pair"
spec:
  replicas: 2
  template:
    spec:
      containers:
      - image: "platform/kafka:1.3.1"
        name: "kafka"
  updateStrategy:
    type: "OnDelete"
