// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;

/** Checks whether Spring runs a test. Ask this class before calling {@link SpringTests}, which cannot be loaded without Spring. */
final class SpringPresence {
    private static final boolean ON_CLASS_PATH = isOnClassPath();

    private SpringPresence() {}

    private static boolean isOnClassPath() {
        try {
            Class.forName(
                    "org.springframework.test.context.junit.jupiter.SpringExtension",
                    false,
                    SpringPresence.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    static boolean isSpringTest(ExtensionContext test) {
        return ON_CLASS_PATH && SpringTests.usesSpringExtension(test);
    }

    /** Whether Spring resolves this parameter, for example because it is {@code @Autowired}. JUnit allows only one resolver for it. */
    static boolean isResolvedBySpring(ParameterContext parameter, ExtensionContext test) {
        return isSpringTest(test) && SpringTests.supportsParameter(parameter, test);
    }
}
