// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/** A group of related lint checks. {@link ManifestLint} runs each group once for each cluster that it finds in the files. */
interface Rules {
    void check(LintedCluster cluster, LintFindingCollector findings);
}
