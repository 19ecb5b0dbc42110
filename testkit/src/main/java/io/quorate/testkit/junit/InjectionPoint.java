// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;

/** A parameter that needs a value, with the JUnit context of its test and the test's cluster. */
record InjectionPoint(ParameterContext context, ExtensionContext test, SharedCluster shared) {
    TestCluster cluster() {
        return shared.cluster();
    }

    Parameter parameter() {
        return context.getParameter();
    }

    <A extends Annotation> Optional<A> annotation(Class<A> type) {
        return context.findAnnotation(type);
    }

    /** Returns a new topic or group name that is unique in the cluster and contains the name of the test. */
    String uniqueName(String what) {
        String place = test.getTestMethod()
                .map(Method::getName)
                .orElseGet(() -> test.getRequiredTestClass().getSimpleName());
        return shared.uniqueName(what, place);
    }

    /** Registers {@code close} to run when the test or class that receives the value has ended, and returns the value. */
    <T> T closedAfterwards(T value, Runnable close) {
        StoreCloseable closing = shared.registerCleanup(close);
        test.getStore(ClusterScope.NAMESPACE).put(closing, closing);
        return value;
    }
}
