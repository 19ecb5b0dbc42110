apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  annotations:
    quorate.io/upgraded-containers: "format,kafka"
    quorate.io/former-image: "a/kafka:4.0.2@sha256:12ab"
    quorate.io/image-releases: "a/kafka:next=4.3.1,a/kafka:4.0.2@sha256:12ab=4.0.2"
    quorate.io/upgrade-owner: "run-1/2"
  name: "set"
spec:
  replicas: 2
  template:
    spec:
      containers:
      - image: "a/kafka:next"
        name: "kafka"
      - image: "a/kafka:next"
        name: "tools"
      initContainers:
      - image: "a/kafka:next"
        name: "format"
  updateStrategy:
    type: "OnDelete"
