// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

/** The mapping in which every topic keeps its name. */
record SameTopicNames() implements TopicMapping {
    @Override
    public String targetName(String sourceTopic) {
        return sourceTopic;
    }
}
