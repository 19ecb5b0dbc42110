// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.observe.ConnectionProblem;

/** Ends the test of one address. It keeps no cause, because the messages of login modules may quote a password. */
final class ConnectionFailure extends Exception {
    private static final long serialVersionUID = 1L;

    final ConnectionProblem problem;
    final String symptom;
    final String remedy;

    ConnectionFailure(ConnectionProblem problem, String symptom, String remedy) {
        super(problem.name(), null, false, false);
        this.problem = problem;
        this.symptom = symptom;
        this.remedy = remedy;
    }
}
