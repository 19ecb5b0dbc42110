// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.util.Set;

/**
 * Tells the lint and the Kubernetes lifecycle whether the files on a CSI volume that is declared in
 * a pod's spec outlive the pod.
 */
public final class InlineCsiVolumes {
    private static final Set<String> DRIVERS_OF_SHARES =
            Set.of("nfs.csi.k8s.io", "smb.csi.k8s.io", "file.csi.azure.com");

    private InlineCsiVolumes() {}

    /** Such a volume is created and deleted with its pod, unless its driver is known to mount a file share that exists already. */
    public static boolean endsWithPod(String driver) {
        return !DRIVERS_OF_SHARES.contains(driver);
    }
}
