// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.internal.WriteRefusedException;
import java.io.FileNotFoundException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The write with which a finalization removes the settings that keep a rollback possible: the pinned protocol version of a ZooKeeper
 * upgrade, or the ZooKeeper settings of a migration's controller. Both {@link NodeUpdate}s use it to decide whether a failed write has
 * closed the way back. They journal the removal before the write, and take that record back only if this class proves it wrong.
 *
 * @param nodes the nodes of the roll. All are read, because they may share their settings
 * @param keys the settings that every node must still have
 */
public record FinalizingWrite(BrokerLifecycle lifecycle, Set<Integer> nodes, Set<String> keys) {
    private static final int MAX_CAUSES = 20;

    /** Runs the write. If it fails and is proven to have changed nothing, runs {@code ifUnchanged} before it rethrows the failure. */
    public void run(Runnable write, Runnable ifUnchanged) {
        try {
            write.run();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            if (isKnownToHaveEnded(e) && nodes.stream().allMatch(this::isReadBackWithKeys)) {
                ifUnchanged.run();
            }
            throw e;
        }
    }

    /** After any other failure, such as a timeout or a server error, the write may still take effect after the files have been read. */
    private static boolean isKnownToHaveEnded(LifecycleException failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> WriteRefusedException.isMarked(cause)
                        || cause instanceof FileSystemException
                        || cause instanceof FileNotFoundException);
    }

    private boolean isReadBackWithKeys(int node) {
        return RunContext.readIfLifecycleHasNode(() -> lifecycle.nextStart(node, keys))
                .flatMap(next -> next.value())
                .filter(next -> next.settings().keySet().containsAll(keys))
                .isPresent();
    }
}
