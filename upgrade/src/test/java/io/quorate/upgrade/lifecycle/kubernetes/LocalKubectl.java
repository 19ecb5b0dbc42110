// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** A kubectl for printed commands. It performs {@code exec} in a {@link LocalPod}, and passes all else to the real one, for a {@link ControlPlane}. */
final class LocalKubectl {
    private static final String SCRIPT = """
            root='ROOT'
            real() { 'KUBECTL' --kubeconfig="$root/kubeconfig" --cache-dir="$root/cache" "$@"; }
            case " $* " in
              *" exec "*) ;;
              *) real "$@"; exit ;;
            esac
            namespace=default
            while [ "${1?exec needs --}" != -- ]; do
              case $1 in
                exec | --request-timeout=*) ;;
                -n | --namespace) shift; namespace=$1 ;;
                -c | --container) shift; container=$1 ;;
                -*) echo "error: the stand-in for exec does not know $1" >&2; exit 1 ;;
                *) pod=$1 ;;
              esac
              shift
            done
            shift
            real -n "$namespace" get pod "$pod" >/dev/null || exit
            if ! [ -f "$root/$pod/$container.pid" ] || ! [ -d "/proc/$(cat "$root/$pod/$container.pid")" ]; then
              echo "error: unable to upgrade connection: container not found ($container)" >&2
              exit 1
            fi
            cd "$root/$pod" || exit
            for word; do
              shift
              set -- "$@" "$(printf '%s\\n' "$word" | sed -f "$container.sed")"
            done
            HOSTNAME=$pod exec "$@"
            """;

    private LocalKubectl() {}

    /** Returns the directory to put on the PATH. */
    static Path install(Path programs, Path root) throws IOException {
        Path directory = Files.createDirectories(root.resolve("bin"));
        writeScript(
                directory.resolve("kubectl"),
                SCRIPT.replace("ROOT", root.toString())
                        .replace("KUBECTL", programs.resolve("kubectl").toString()));
        return directory;
    }

    static void writeScript(Path file, String body) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + body);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
