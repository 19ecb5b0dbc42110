/**
 * Reads {@link io.quorate.topic.TopicPolicies} from text: the settings of an application, or YAML files. YAML files need
 * {@code org.snakeyaml:snakeyaml-engine} on the class path, which is an optional dependency.
 */
@NullMarked
package io.quorate.topic.yaml;

import org.jspecify.annotations.NullMarked;
