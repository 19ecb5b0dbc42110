usual: &usual {acks: all, batch-size: 16KB, retries: 0x10}
spring:
  profiles: {active: prod, group: {prod: [eu]}}
  kafka:
    bootstrap-servers: ["${BROKER:localhost}:9092"]
    producer: {<<: *usual, buffer-memory: 32MB, properties: {"[linger.ms]": 1:30}}
    consumer: {group-id: "${usual.acks}", fetch-max-wait: 500ms, enable-auto-commit: off}
---
spring.config.activate.on-profile: "prod & !(us | test)"
spring.kafka.ssl.trust-store-location: file:/etc/trust.p12
