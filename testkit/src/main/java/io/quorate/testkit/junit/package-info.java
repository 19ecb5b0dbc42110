/**
 * Test clusters for JUnit 5.12 and later, including JUnit 6. {@link io.quorate.testkit.junit.KafkaTest} starts a cluster for a class or a method, and injects
 * clients and other parameters. {@link io.quorate.testkit.junit.KafkaVersions} runs tests on several releases. Use
 * {@link io.quorate.testkit.junit.TestClusterExtension} for settings that only the cluster builder offers. A cluster is closed after its
 * tests. Its logs are kept if a test failed.
 */
@NullMarked
package io.quorate.testkit.junit;

import org.jspecify.annotations.NullMarked;
