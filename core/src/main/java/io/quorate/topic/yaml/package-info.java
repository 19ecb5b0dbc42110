// SPDX-License-Identifier: Apache-2.0
/**
 * Reads {@link io.quorate.topic.TopicPolicies} from text: the settings of an application, or YAML files. YAML files need
 * {@code org.snakeyaml:snakeyaml-engine} on the class path, which is an optional dependency.
 *
 * <p>Topics are also read from the {@code kafka-topics --create} commands of scripts, which are never executed. {@code ShellText} splits a
 * script into commands, after {@code BatchText} has rewritten a Windows batch file. {@code ShellFunctions} and {@code ShellConditions} tell
 * which commands are certain to run, and {@code ScriptTopics} translates those, with their arguments in {@code TopicsCommand}.
 */
@NullMarked
package io.quorate.topic.yaml;

import org.jspecify.annotations.NullMarked;
