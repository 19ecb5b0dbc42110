// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** What the remedies of several findings say about a cluster that already runs. */
final class Remedies {
    static final String OVERRIDES =
            " In a running cluster, topic configs and dynamic defaults override the file, so change those too.";

    private Remedies() {}

    /** New controllers that start from files for a new cluster can form a second quorum. */
    static String ofControllers(String step) {
        return "For a new cluster, " + step + ". Change a running one only with changeFrom (docs/one-to-three.md).";
    }
}
