// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import io.quorate.testkit.internal.FileDeletion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The main class of a node's process. It runs from the {@link NodeJar} on the class path of any Kafka release, so it depends only on the
 * JDK and that jar.
 *
 * <p>Standard input is the node's <em>lifeline</em>: it closes when the parent JVM exits, even if that JVM is killed, and the node then
 * halts. The parent also writes metric requests ({@link NodeMetric}) and stop requests to it. A node of a shared cluster outlives its
 * parent, and lets {@link SharedLife} decide when to halt.
 *
 * <p>If Kafka's storage tool is needed, it runs in this JVM before Kafka does. Kafka loads most of the same classes anyway, and the node
 * costs one process instead of two.
 */
public final class NodeMain {
    public static final String KAFKA = "kafka.Kafka";

    /** The line that has the effect of SIGTERM: it runs the shutdown hooks. */
    static final String STOP = "stop";

    private NodeMain() {}

    /**
     * Runs a setup tool if one is given, and then Kafka or ZooKeeper.
     *
     * @param arguments the main class, its properties file, and optionally a file with a tool's main class and arguments, one per line.
     * That file is deleted once read. The tool formats the storage, or stores a SCRAM user in ZooKeeper
     * @throws Exception if Kafka cannot be called
     */
    public static void main(String[] arguments) throws Exception {
        String shared = System.getProperty(SharedLife.STATE);
        if (shared == null) {
            inBackground("quorate-lifeline", () -> {
                answerParent();
                // The parent has exited. 129 is the exit code of a process that SIGHUP has ended.
                Runtime.getRuntime().halt(129);
            });
        } else {
            // The properties file is in the node's directory, which is in the cluster's directory.
            Path cluster = Path.of(arguments[1], "..", "..").normalize();
            inBackground("quorate-lifeline", new SharedLife(Path.of(shared), cluster));
            inBackground("quorate-metrics", NodeMain::answerParent);
        }
        if (arguments.length > 2) {
            Path toolFile = Path.of(arguments[2]);
            List<String> lines = Files.readAllLines(toolFile);
            FileDeletion.tryDelete(toolFile);
            runTool(lines.get(0), lines.subList(1, lines.size()).toArray(new String[0]));
        }
        invoke(arguments[0], new String[] {arguments[1]});
    }

    private static void inBackground(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Serves stop and metric requests from standard input, and returns when the parent has exited. */
    private static void answerParent() {
        try {
            BufferedReader parent = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String asked = parent.readLine(); asked != null; asked = parent.readLine()) {
                if (asked.equals(STOP)) {
                    // This thread must still notice the parent's exit if the shutdown hangs. 143 is the exit code
                    // of a process that SIGTERM has ended.
                    inBackground("quorate-stop", () -> Runtime.getRuntime().exit(143));
                } else {
                    NodeMetric.answer(asked);
                }
            }
        } catch (IOException e) {
            // A read error counts as the parent's exit.
        }
    }

    /**
     * Runs a Kafka tool in this JVM. The tool exits the JVM when it is done, so Kafka's exit procedure is replaced meanwhile by one that
     * throws {@link ToolEnded}. The JVM still exits if the tool reports a failure.
     */
    private static void runTool(String tool, String[] arguments) throws Exception {
        Class<?> exit = kafkaExitClass();
        Class<?> procedure = Class.forName(exit.getName() + "$Procedure");
        Object throwInsteadOfExit = Proxy.newProxyInstance(
                procedure.getClassLoader(), new Class<?>[] {procedure}, (proxy, method, values) -> {
                    throw new ToolEnded((Integer) values[0]);
                });
        exit.getMethod("setExitProcedure", procedure).invoke(null, throwInsteadOfExit);
        try {
            invoke(tool, arguments);
        } catch (ToolEnded e) {
            if (e.status != 0) {
                // A rehearsal quotes a line that begins with "Error" as the cause, as it does for the JVM's own.
                System.err.println("Error: preparing the node failed with exit code " + e.status + ": " + tool + " "
                        + String.join(" ", arguments).replaceAll("password=[^],]*", "password=[hidden]"));
                System.exit(e.status);
            }
        }
        exit.getMethod("resetExitProcedure").invoke(null);
    }

    private static Class<?> kafkaExitClass() throws ClassNotFoundException {
        try {
            return Class.forName("org.apache.kafka.common.utils.internals.Exit"); // since 4.4
        } catch (ClassNotFoundException e) {
            return Class.forName("org.apache.kafka.common.utils.Exit");
        }
    }

    private static void invoke(String mainClass, String[] arguments) throws Exception {
        Method main = Class.forName(mainClass).getMethod("main", String[].class);
        try {
            main.invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e;
        }
    }

    private static final class ToolEnded extends Error {
        private static final long serialVersionUID = 1L;

        private final int status;

        ToolEnded(int status) {
            super(null, null, false, false);
            this.status = status;
        }
    }
}
