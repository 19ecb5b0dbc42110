// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;

/**
 * Writes the command that keeps a container from starting Kafka with a reference that one of Kafka's own config providers cannot resolve,
 * for {@link ComposeFile} and {@link PodManifests}. Kafka would use the reference's text as the value, also as a password.
 *
 * <p>The command reads the node's file at each start, because that file can change while the container's command stays. It prints nothing
 * that a secret's file or a variable holds. It may use only a POSIX shell and BusyBox, which is what the official image has.
 */
final class ReferenceGuard {
    /**
     * The program has no single quote, so that it is one word of a shell. It has no number sign, because those who read a container's
     * command take that for a comment. A path must be allowed both as it is written and after its symlinks, because Kafka 4.2 compares the
     * first, and 4.4 the second. An allow list is evaluated only if it means the same to awk as to Java.
     */
    private static final String PROGRAM = """
            function plain(s,  out) {
              for (; match(s, /\\\\[^u]/); s = substr(s, RSTART + 2)) out = out substr(s, 1, RSTART - 1) substr(s, RSTART + 1, 1)
              return out s
            }
            function load(file, into,  line, more, key) {
              while ((getline line < file) > 0) {
                gsub(/^[ \\t]+|\\r$/, "", line)
                if (index("!\\043", substr(line, 1, 1))) continue
                while (line ~ /(^|[^\\\\])(\\\\\\\\)*\\\\$/ && (getline more < file) > 0) {
                  gsub(/^[ \\t]+|\\r$/, "", more); line = substr(line, 1, length(line) - 1) more
                }
                match(line, /^([^\\\\=: \\t]|\\\\.)*/); key = substr(line, 1, RLENGTH); line = substr(line, RLENGTH + 1)
                sub(/^[ \\t]*[=:]?[ \\t]*/, "", line); into[plain(key)] = plain(line)
              }
              close(file)
            }
            function word(s) { gsub(/\\047/, "\\047\\"\\047\\"\\047", s); return "\\047" s "\\047" }
            function normal(path, links,  command) {
              if (links) { command = "readlink -f " word(path); command | getline path; close(command) }
              path = path "/"; while (sub(/\\/\\.?\\/|\\/[^\\/]+\\/\\.\\.\\//, "/", path)) continue
              return path
            }
            function allows(list, path, links,  all, i) {
              for (i = split(list, all, ","); i > 0; i--) if (index(normal(path, links), normal(all[i], links)) == 1) return 1
              return list == ""
            }
            function fault(provider, path, name,  prefix, class, list, file, entries) {
              prefix = "config.providers." provider
              if (index("," settings["config.providers"] ",", "," provider ",")) class = settings[prefix ".class"]
              if (class == "") return key ~ /(jaas.config|password|secret|secret.key)$/ ? "its config provider is not loaded" : ""
              if (!sub(/^org.apache.kafka.common.config.provider./, "", class) || index(path name, "\\\\u")) return ""
              if (class == "EnvVarConfigProvider") {
                list = settings[prefix ".param.allowlist.pattern"]
                if (list != "" && list !~ /[?{\\\\]/ && name !~ ("^(" list ")$")) return "allowlist.pattern does not match " name
                return (name in ENVIRON) ? "" : "the variable " name " is not set"
              }
              if (path == "" || (class != "FileConfigProvider" && index(name, "/"))) return "it needs the form PROVIDER:PATH:NAME"
              file = class == "FileConfigProvider" ? path : path "/" name
              if (system("test -f " word(file) " && test -r " word(file))) return "there is no readable file " file
              list = settings[prefix ".param.allowed.paths"]
              if (!allows(list, path, 0) || !allows(list, path, 1)) return path " is outside allowed.paths"
              if (file == path) { load(file, entries); if (!(name in entries)) return file " has no key " name }
              return ""
            }
            BEGIN {
              load(ARGV[1], values); load(ARGV[1], settings)
              for (key in values) for (rest = values[key]; match(rest, /[$][{][A-Za-z0-9_.-]+:[^}]*[}]/); ) {
                text = substr(rest, RSTART + 2, RLENGTH - 3); rest = substr(rest, RSTART + RLENGTH)
                provider = substr(text, 1, index(text, ":") - 1); text = substr(text, length(provider) + 2)
                why = fault(provider, substr(text, 1, index(text, ":") - 1), substr(text, index(text, ":") + 1))
                if (why != "") { print "Kafka was not started, because it cannot resolve a reference in " key ": " why; failed = 1 }
              }
              exit failed
            }""";

    private ReferenceGuard() {}

    /** Returns the command and an {@code &&} to put before the start, or nothing if the node has no config provider. */
    static String before(ClusterTopology topology, TopologyNode node, String config) {
        return topology.nodeProperties(node.nodeId()).containsKey(BrokerKeys.CONFIG_PROVIDERS)
                ? "awk " + Shell.word(PROGRAM) + " " + Shell.path(config) + " && "
                : "";
    }
}
