// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.internal;

/**
 * The cause of a failed stop that had to wait until the platform could replace the node, and was not sent. The caller's safety check is out
 * of date by then, so the caller repeats that check before it repeats the stop.
 */
public final class StopPostponedException extends Exception {
    private static final long serialVersionUID = 1L;
}
