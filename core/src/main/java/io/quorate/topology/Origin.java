// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/**
 * What the running cluster has shown about a node. {@link Predecessor#origin} assigns it, and {@link GeneratedFileGuard} uses it to decide which
 * generated files can start that node.
 */
enum Origin {
    /** The node is only declared: it is not known to exist in a running cluster. */
    DECLARED,
    /** The node exists in a running cluster, and may have been started from generated files. */
    RUNNING,
    /**
     * The node exists in a running cluster, and runs from the user's own files: it lacks, or once lacked, settings that every generated
     * file has.
     */
    OWN_FILES
}
