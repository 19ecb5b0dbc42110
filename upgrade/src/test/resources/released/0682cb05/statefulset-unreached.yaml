---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  annotations:
    quorate.io/upgrade-owner: "3af90a17-4ec4-4675-be17-d8a1dbdc6922/1"
    quorate.io/found-releases: "platform/kafka:1.2.1=4.2.1"
  name: "single"
spec:
  replicas: 1
  template:
    spec:
      containers:
      - image: "platform/kafka:1.2.1"
        name: "kafka"
  updateStrategy:
    type: "OnDelete"
