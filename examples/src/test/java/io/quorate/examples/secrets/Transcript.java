// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.secrets;

import io.quorate.result.OperationResult;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.Callable;

/** Prints all that a program could show of a call: each text of its result, or its exception with all causes. */
final class Transcript {
    static final String HEADING = "### ";

    private static final Set<String> TEXTS = Set.of(
            "describe", "explain", "toJson", "html", "file", "files", "problems", "findings", "check", "warnings");

    private Transcript() {}

    static void print(String input, Callable<?> call) {
        System.out.println(HEADING + input);
        try {
            printTexts(call.call());
        } catch (Exception e) {
            e.printStackTrace(System.out);
        }
    }

    private static void printTexts(Object result) throws ReflectiveOperationException {
        if (result instanceof Iterable<?> several) {
            for (Object one : several) {
                printTexts(one);
            }
            return;
        }
        System.out.println(result);
        for (Method method : result.getClass().getMethods()) {
            if (TEXTS.contains(method.getName()) && method.getParameterCount() == 0 && method.trySetAccessible()) {
                System.out.println(method.invoke(result));
            }
        }
        if (result instanceof OperationResult outcome) {
            outcome.requireSuccess();
        }
    }
}
