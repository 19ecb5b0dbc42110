// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.internal.StaticCalls;
import io.quorate.testkit.time.internal.NodeClock;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.IllegalClassFormatException;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that {@link ShiftedClock} loads into the process of a node. It redirects Kafka's {@code SystemTime}, through which a broker
 * reads the time of day, to {@link NodeClock}. Apart from that class, it uses only the JDK and {@link StaticCalls}.
 */
final class ClockAgent implements ClassFileTransformer {
    private static final String CLOCK_OF_KAFKA = "org/apache/kafka/common/utils/SystemTime";

    private static boolean installed;

    private ClockAgent() {}

    /**
     * Called by the JDK each time that the agent is loaded.
     *
     * @param offsetMillis how far the clock is shifted
     * @param instrumentation replaces classes
     * @throws Exception if the class cannot be replaced
     */
    public static synchronized void agentmain(String offsetMillis, Instrumentation instrumentation) throws Exception {
        NodeClock.shift(Long.parseLong(offsetMillis));
        if (!installed) {
            ClockAgent agent = new ClockAgent();
            instrumentation.addTransformer(agent, true);
            instrumentation.retransformClasses(Class.forName(CLOCK_OF_KAFKA.replace('/', '.')));
            instrumentation.removeTransformer(agent);
            installed = true;
        }
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] classFile)
            throws IllegalClassFormatException {
        if (!CLOCK_OF_KAFKA.equals(name)) {
            return null;
        }
        try {
            return redirect(classFile);
        } catch (IOException e) {
            e.printStackTrace(); // else the JDK says nothing at all
            throw new IllegalClassFormatException(e.toString());
        }
    }

    static byte[] redirect(byte[] classFile) throws IOException {
        return StaticCalls.redirect(classFile, "currentTimeMillis()J", NodeClock.class);
    }
}
