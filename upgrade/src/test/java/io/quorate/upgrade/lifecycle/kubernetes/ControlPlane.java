// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A real etcd, API server, controller manager and scheduler as child processes on loopback. They and their clients use only credentials made
 * here, never a kubeconfig or variables of the machine.
 */
final class ControlPlane implements AutoCloseable {
    private static final Set<Integer> GIVEN = new HashSet<>();

    private final Path programs;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final String secret = UUID.randomUUID().toString();
    private final int port = freePort();

    ControlPlane(Path programs, Path directory) {
        this.programs = programs;
        this.directory = directory;
    }

    void start() throws Exception {
        start("statefulset,persistentvolume-binder,resourcequota,disruption");
    }

    void start(String controllers) throws Exception {
        String etcd = "http://127.0.0.1:" + freePort();
        String peer = "http://127.0.0.1:" + freePort();
        run(
                "etcd",
                "--data-dir=etcd --listen-client-urls=" + etcd + " --advertise-client-urls=" + etcd
                        + " --listen-peer-urls=" + peer + " --initial-advertise-peer-urls=" + peer
                        + " --initial-cluster=default=" + peer);

        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Files.writeString(directory.resolve("accounts.key"), pem("PRIVATE KEY", key));
        Files.writeString(
                directory.resolve("tokens.csv"),
                "admin" + secret + ",admin,1,system:masters\nquorate" + secret + ",quorate,2\n");
        run(
                "kube-apiserver",
                "--etcd-servers=" + etcd + " --secure-port=" + port
                        + " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=."
                        + " --token-auth-file=tokens.csv --authorization-mode=RBAC --service-account-issuer=https://localhost"
                        + " --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key"
                        + " --disable-admission-plugins=TaintNodesByCondition,ServiceAccount");
        await("the API server's certificate", () -> Files.exists(directory.resolve("apiserver.key")));
        try (KubernetesClient admin = client("admin")) {
            await("the API server", () -> isReady(admin));
        }

        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: own, cluster: {server: "https://127.0.0.1:%s", certificate-authority: apiserver.crt}}]
                users: [{name: own, user: {token: admin%s}}]
                contexts: [{name: own, context: {cluster: own, user: own}}]
                current-context: own
                """.formatted(port, secret));
        String common = "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false";
        run("kube-controller-manager", common + " --controllers=" + controllers);
        run("kube-scheduler", common);
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    /** A client of the user {@code admin}, or of {@code quorate}, who has no rights until a role gives some. */
    KubernetesClient client(String user) {
        return new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withAutoConfigure(false)
                        .withMasterUrl("https://127.0.0.1:" + port)
                        .withCaCertFile(directory.resolve("apiserver.crt").toString())
                        .withOauthToken(user + secret)
                        .withRequestRetryBackoffLimit(0)
                        .build())
                .build();
    }

    /** Applies manifests as a user would; unknown fields and warnings are errors. */
    void apply(String yaml) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("applied.yaml"), yaml);
        kubectl("--warnings-as-errors apply --validate=strict -f applied.yaml");
    }

    /** Runs kubectl against this control plane, and fails with its output unless it succeeds. */
    void kubectl(String arguments) throws IOException, InterruptedException {
        Process kubectl =
                run("kubectl", "--kubeconfig=kubeconfig --cache-dir=cache --request-timeout=60s " + arguments);
        assertThat(kubectl.waitFor())
                .as("%s", Files.readString(directory.resolve("kubectl.log")))
                .isZero();
    }

    /** Starts a shell command as it is printed for a user, whose kubectl is that of {@link LocalKubectl}. */
    Process shell(String command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("shell.log").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", LocalKubectl.install(programs, directory) + ":/usr/bin:/bin");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    /** Waits for a command of {@link #shell}, and returns its output; fails with that unless it succeeds. */
    String awaitSuccess(Process shell) throws IOException, InterruptedException {
        boolean ended = shell.waitFor(5, TimeUnit.MINUTES);
        String output = Files.readString(directory.resolve("shell.log"));
        assertThat(ended && shell.exitValue() == 0).as("%s", output).isTrue();
        return output;
    }

    private static boolean isReady(KubernetesClient admin) {
        try {
            return "ok".equals(admin.raw("/readyz"));
        } catch (KubernetesClientException notYet) {
            return false;
        }
    }

    private Process run(String program, String options) throws IOException {
        List<String> command = new ArrayList<>(List.of(programs.resolve(program).toString()));
        command.addAll(List.of(options.split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(program + ".log").toFile());
        builder.environment().clear();
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime())
                    .as("time left to wait for " + what)
                    .isPositive();
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    /** Below the ports that the system gives to clients, so that it stays free while a node restarts. */
    static int freePort() {
        for (int attempt = 0; attempt < 200; attempt++) {
            try (ServerSocket socket = new ServerSocket(
                    ThreadLocalRandom.current().nextInt(12_000, 20_000), 1, InetAddress.getLoopbackAddress())) {
                if (GIVEN.add(socket.getLocalPort())) {
                    return socket.getLocalPort();
                }
            } catch (IOException _) {
                // taken
            }
        }
        throw new IllegalStateException("no free port");
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
