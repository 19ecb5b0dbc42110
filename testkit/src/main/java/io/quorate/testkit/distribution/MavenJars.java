// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import eu.maveniverse.maven.mima.context.Runtimes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.graph.Exclusion;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.resolution.DependencyResolutionException;
import org.eclipse.aether.resolution.DependencyResult;
import org.eclipse.aether.util.artifact.JavaScopes;
import org.eclipse.aether.util.filter.DependencyFilterUtils;

/**
 * Resolves the jars of a broker as Maven would: the build's settings, mirrors, proxies and local repository count, and what is in the local
 * repository needs no network. {@link KafkaDistribution} calls it.
 */
final class MavenJars {
    private static final String SLF4J = "org.slf4j";

    /** The slf4j bindings that are excluded from the dependencies, because they would conflict with slf4j-simple. */
    private static final Set<String> OTHER_BINDINGS = Set.of(
            "slf4j-log4j12", "slf4j-reload4j", "slf4j-nop", "slf4j-jdk14", "logback-classic", "log4j-slf4j-impl");

    private final MavenSettings settings;

    MavenJars(MavenSettings settings) {
        this.settings = settings;
    }

    List<Path> resolve(KafkaRelease release) {
        String broker = "org.apache.kafka:" + (release.isAtLeast(2, 4) ? "kafka_2.13" : "kafka_2.12") + ":" + release;
        List<String> roots = new ArrayList<>(List.of(broker));
        if (!release.isAtLeast(2, 4)) {
            // The ZooKeeper client 3.4 of these releases cannot connect on JDK 14 and later.
            roots.add("org.apache.zookeeper:zookeeper:3.5.9");
        }
        try (Context maven = Runtimes.INSTANCE.getRuntime().create(overrides())) {
            List<Artifact> jars = resolve(maven, roots);
            // Kafka's poms name the slf4j API but nothing that prints; slf4j-simple is 15 kB and starts at once.
            String slf4j = jars.stream()
                    .filter(jar -> jar.getGroupId().equals(SLF4J)
                            && jar.getArtifactId().equals("slf4j-api"))
                    .map(Artifact::getVersion)
                    .findFirst()
                    .orElseThrow(
                            () -> new DistributionException(broker + " does not depend on slf4j-api; found " + jars));
            roots.add(SLF4J + ":slf4j-simple:" + slf4j);
            return resolve(maven, roots).stream()
                    .map(jar -> jar.getFile().toPath())
                    .toList();
        }
    }

    /** The jars of any artifacts, {@code group:artifact:version}, and of all that these need at run time. */
    List<Path> resolve(List<String> roots) {
        try (Context maven = Runtimes.INSTANCE.getRuntime().create(overrides())) {
            return resolve(maven, roots).stream()
                    .map(jar -> jar.getFile().toPath())
                    .toList();
        }
    }

    /** Only an inner cause has the HTTP status, or the error of the connection. */
    private static String withCauses(Throwable error) {
        String text = String.valueOf(error.getMessage());
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            if (message != null && !text.contains(message)) {
                text += ": " + message;
            }
        }
        return text;
    }

    private List<Artifact> resolve(Context maven, List<String> roots) {
        CollectRequest collect = new CollectRequest();
        collect.setRepositories(maven.remoteRepositories());
        List<Exclusion> exclusions = OTHER_BINDINGS.stream()
                .map(artifactId -> new Exclusion("*", artifactId, "*", "*"))
                .toList();
        for (String root : roots) {
            collect.addDependency(new Dependency(artifact(root), JavaScopes.RUNTIME, false, exclusions));
        }
        DependencyRequest request = new DependencyRequest(
                collect, DependencyFilterUtils.classpathFilter(JavaScopes.COMPILE, JavaScopes.RUNTIME));
        try {
            DependencyResult result =
                    maven.repositorySystem().resolveDependencies(maven.repositorySystemSession(), request);
            return result.getArtifactResults().stream()
                    .map(ArtifactResult::getArtifact)
                    .filter(jar -> jar.getExtension().equals("jar"))
                    .toList();
        } catch (DependencyResolutionException e) {
            throw new DistributionException(
                    "Could not resolve " + roots + " from " + collect.getRepositories() + " into "
                            + maven.repositorySystemSession()
                                    .getLocalRepository()
                                    .getBasedir()
                            + (maven.repositorySystemSession().isOffline() ? " (offline)" : "") + ": " + withCauses(e)
                            + "."
                            + hintIfNotWritable(maven.repositorySystemSession()
                                    .getLocalRepository()
                                    .getBasedir()
                                    .toPath())
                            + (maven.repositorySystemSession().isOffline()
                                    ? " Run once online, or allow this download with -D" + MavenSettings.OFFLINE
                                            + "=false."
                                    : "")
                            + " Check that the release exists and that Maven's settings give access to its repository (-D"
                            + MavenSettings.USER_SETTINGS + "=FILE names other settings), or use"
                            + " KafkaDistribution.ofDownload or ofJars.",
                    e);
        }
    }

    /** The resolver blames the remote repositories if it cannot write what it gets from them. */
    private static String hintIfNotWritable(Path localRepository) {
        Path there = localRepository.toAbsolutePath();
        while (there.getParent() != null && !Files.exists(there)) {
            there = there.getParent();
        }
        return Files.isDirectory(there) && Files.isWritable(there)
                ? ""
                : " Cannot write to " + localRepository + ": set another local repository with -Dmaven.repo.local=...";
    }

    private static Artifact artifact(String root) {
        String[] parts = root.split(":", 3);
        return new DefaultArtifact(parts[0], parts[1], "jar", parts[2]);
    }

    private ContextOverrides overrides() {
        MavenBuild build = settings.build();
        ContextOverrides.Builder overrides = ContextOverrides.create()
                .withUserSettings(true)
                .withActiveProfileIds(build.activeProfiles())
                .withInactiveProfileIds(build.inactiveProfiles());
        build.globalSettings().ifPresent(overrides::withGlobalSettingsXmlOverride);
        settings.installation().ifPresent(overrides::withMavenSystemHomeOverride);
        settings.localRepository().ifPresent(overrides::withLocalRepositoryOverride);
        settings.userSettings().or(build::userSettings).ifPresent(overrides::withUserSettingsXmlOverride);
        return overrides.offline(settings.isOffline()).build();
    }
}
