// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

/**
 * The mapping that adds a prefix to every topic name.
 *
 * @param prefix the prefix including its separator, for example {@code source.}
 */
record PrefixedTopicNames(String prefix) implements TopicMapping {
    PrefixedTopicNames {
        if (prefix.isBlank() || prefix.equals(".")) {
            throw new IllegalArgumentException(
                    "Invalid topic prefix \"" + prefix + "\"; use sameNames() if topics are not renamed");
        }
    }

    @Override
    public String targetName(String sourceTopic) {
        return prefix + sourceTopic;
    }
}
