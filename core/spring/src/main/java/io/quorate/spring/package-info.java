// SPDX-License-Identifier: Apache-2.0
/**
 * Spring Boot 3.5 and 4 integration: topics declared in {@code application.yml} are checked before any client produces or consumes. It is
 * configured through {@code quorate.*} properties (see {@code docs/spring-boot.md}); applications do not call this package.
 *
 * <p><b>The connection.</b> The starter uses the settings of {@code KafkaAdmin}, and first installs the login of {@code
 * spring.kafka.jaas}. If they do not work, and only a producer factory, a consumer factory or a {@code KafkaStreamsConfiguration} has
 * security settings, it tries that bean's settings for up to 4 s.
 *
 * <ul>
 *   <li>The bean must share a bootstrap server with {@code KafkaAdmin}, because another address may be another cluster.
 *   <li>The first bean that connects is used, producers before consumers. If its principal may not describe all declared topics, give
 *       {@code spring.kafka.admin} a login that may.
 *   <li>A {@code sasl.jaas.config} or {@code ssl.keystore} setting of {@code KafkaAdmin} is never replaced.
 *   <li>{@code NewTopic} beans are neither created nor checked with another bean's settings, as without the starter.
 * </ul>
 *
 * <p><b>Timeouts.</b> {@code quorate.startup.timeout} includes the wait for a host name. Diagnosing a failure may add 4 s, and moving
 * stopped groups after {@code KafkaAdmin} has added partitions has the timeout once more. After a change, the check reads again for up to
 * 10 s before it refuses. If only beans declare topics, a shorter {@code spring.kafka.admin.operation-timeout} limits the wait for the
 * first response, unless you have raised the timeout. A training run for the AOT cache waits 2 s, and so does the inspection of undeclared
 * topics. Until a {@code background} check passes, the topics of {@code NewTopic} beans are not created.
 *
 * <p><b>Several {@code KafkaAdmin} beans.</b> A {@code NewTopic} bean belongs to those that create it, or else to the primary one. A lazy,
 * prototype or scoped {@code KafkaAdmin} is used only if you declare something for it under {@code quorate}, or inject the
 * {@code HealthMonitor}. No {@code KafkaAdmin} of the
 * cluster gets a bean that contradicts {@code quorate.topics} or would add forbidden partitions, even in a later {@code initialize()}; the
 * check makes the bean's allowed changes itself. A {@code KafkaAdmin} that is a proxy, makes its own client or has {@code autoCreate} off
 * belongs to the cluster only if it shares a bootstrap address.
 *
 * <p><b>Clients.</b> The inspection and the audit skip prototypes, scoped beans, and lazy beans that do not exist yet. Overrides that your
 * code passes at run time are not checked for conflicts with a preset.
 *
 * <p><b>Health.</b> The monitor takes one thread and one client for each cluster, and with ZooKeeper uses {@code spareZooKeeper()}. It
 * follows {@code KafkaAdmin}'s supplier of bootstrap servers. The component is {@code UNKNOWN} instead of {@code DOWN} in these cases:
 *
 * <ul>
 *   <li>Nothing is declared under {@code quorate}, the monitor has never connected, and the application may connect in another way: no
 *       factory uses {@code spring.kafka.bootstrap-servers}, {@code KafkaAdmin} has other security settings than a factory or invalid
 *       ones, or it makes its own client.
 *   <li>{@code KafkaAdmin} may not describe a topic that only a bean declares. That is {@code DOWN} if every factory has the same login,
 *       or if that login could read or write the topic before.
 *   <li>{@code autoCreate} is off, and a bean's topic has never existed.
 *   <li>A factory has switched to another cluster and {@code KafkaAdmin} has not, and the former cluster is down.
 * </ul>
 *
 * <p><b>Spring AOT.</b> You can turn {@code enabled}, {@code startup.enabled}, {@code clients.audit}, {@code health.enabled} and {@code
 * health.metrics} off at run time. What was off at build time stays off.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
