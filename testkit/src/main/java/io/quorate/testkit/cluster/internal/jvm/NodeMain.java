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
 * The main class of a node's process. It stands in a jar of its own on the class path of any Kafka release, so it uses
 * nothing but the JDK.
 *
 * <p>The standard input is a life line: it ends when the JVM that started this one is gone, however it ended, and then so
 * does this one. What the parent writes there are questions ({@link NodeMetric}), or a request to stop. A shared cluster has another one ({@link SharedLife}). The storage is formatted here, by the release's own tool: this JVM loads most of what that needs anyway, so
 * a node costs one process and not two.
 */
public final class NodeMain {
    public static final String KAFKA = "kafka.Kafka";

    /** The line that has the effect of SIGTERM: it runs the shutdown hooks. */
    static final String STOP = "stop";

    private NodeMain() {}

    /**
     * Runs a tool first if told so, and then a broker, a controller or both, or ZooKeeper.
     *
     * @param arguments the main class, the file with its properties, and, if the storage is to be formatted or ZooKeeper is to know
     *     a user, a file with the tool's main class and its arguments, one in each line, which is deleted
     * @throws Exception if Kafka cannot be called
     */
    public static void main(String[] arguments) throws Exception {
        String shared = System.getProperty(SharedLife.STATE);
        if (shared == null) {
            inBackground("quorate-lifeline", () -> {
                answerParent();
                Runtime.getRuntime().halt(129);
            });
        } else {
            Path cluster = Path.of(arguments[1], "..", "..").normalize();
            inBackground("quorate-lifeline", new SharedLife(Path.of(shared), cluster));
            inBackground("quorate-metrics", NodeMain::answerParent);
        }
        if (arguments.length > 2) {
            Path told = Path.of(arguments[2]);
            List<String> lines = Files.readAllLines(told);
            FileDeletion.tryDelete(told);
            prepare(lines.get(0), lines.subList(1, lines.size()).toArray(new String[0]));
        }
        invoke(arguments[0], new String[] {arguments[1]});
    }

    private static void inBackground(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns when the parent is gone. */
    private static void answerParent() {
        try {
            BufferedReader parent = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String asked = parent.readLine(); asked != null; asked = parent.readLine()) {
                if (asked.equals(STOP)) {
                    // This thread must still notice the parent's exit if the shutdown hangs.
                    inBackground("quorate-stop", () -> Runtime.getRuntime().exit(143));
                } else {
                    NodeMetric.answer(asked);
                }
            }
        } catch (IOException e) {
            // The same as its end.
        }
    }

    /** The tool ends its JVM when it is done; that is put off. */
    private static void prepare(String tool, String[] arguments) throws Exception {
        Class<?> exit = exit();
        Class<?> procedure = Class.forName(exit.getName() + "$Procedure");
        Object putOff = Proxy.newProxyInstance(
                procedure.getClassLoader(), new Class<?>[] {procedure}, (proxy, method, values) -> {
                    throw new ToolEnded((Integer) values[0]);
                });
        exit.getMethod("setExitProcedure", procedure).invoke(null, putOff);
        try {
            invoke(tool, arguments);
        } catch (ToolEnded e) {
            if (e.status != 0) {
                System.err.println("Preparing the node failed: " + tool + " "
                        + String.join(" ", arguments).replaceAll("password=[^],]*", "password=[hidden]"));
                System.exit(e.status);
            }
        }
        exit.getMethod("resetExitProcedure").invoke(null);
    }

    private static Class<?> exit() throws ClassNotFoundException {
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
