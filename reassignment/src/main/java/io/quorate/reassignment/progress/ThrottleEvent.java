// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.text.ConfigTexts;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** An event that concerns the replication throttle of a run, which is one execution of a reassignment plan. */
public sealed interface ThrottleEvent {
    /** {@return a one-sentence description} */
    String describe();

    /** {@return whether the event is a warning that needs an operator's attention} */
    default boolean isWarning() {
        return false;
    }

    /**
     * Another client changed a throttle config during the run, and the run set it again.
     *
     * @param resource the topic or the broker
     * @param key the config's key
     * @param found the other client's value; empty if it deleted the config
     * @param times how many times this has happened to this config
     */
    record Reasserted(ConfigResource resource, String key, Optional<String> found, int times) implements ThrottleEvent {
        /** After so many times it is not a mistake but another operator at work. */
        static final int TOO_OFTEN = 3;

        @Override
        public boolean isWarning() {
            return times >= TOO_OFTEN;
        }

        @Override
        public String describe() {
            return "Set " + key + " of " + ConfigTexts.name(resource) + " again: another client had "
                    + found.map(value -> "changed it to " + ConfigTexts.shortened(value))
                            .orElse("deleted it")
                    + (isWarning()
                            ? " (" + Text.count(times, "time")
                                    + " so far). Stop that client, or run without a throttle."
                            : "");
        }
    }

    /**
     * A topic's list of throttled replicas is too long for a config value, so all replicas of the topic are throttled.
     *
     * @param resource the topic
     * @param key the config's key
     * @param replicas the number of replicas that needed to be throttled
     */
    record Widened(ConfigResource resource, String key, int replicas) implements ThrottleEvent {
        @Override
        public String describe() {
            return "Throttled all replicas of " + ConfigTexts.name(resource) + " (" + key + "=*): a list of "
                    + Text.count(replicas, "replica") + " would be too long for a config value.";
        }
    }

    /**
     * A config could not be read or changed. The run retries the next time that it updates the throttle. A broker's config is retried only
     * if that broker is online.
     *
     * @param resource the topic or the broker
     * @param cause Kafka's error
     */
    record Failed(ConfigResource resource, String cause) implements ThrottleEvent {
        @Override
        public boolean isWarning() {
            return true;
        }

        @Override
        public String describe() {
            return "Could not read or update the throttle of " + ConfigTexts.name(resource) + ", will retry: " + cause;
        }
    }

    /**
     * A config now has its expected value. An earlier attempt to read or change that config had failed.
     *
     * @param resource the topic or the broker
     */
    record Recovered(ConfigResource resource) implements ThrottleEvent {
        @Override
        public String describe() {
            return "The throttle of " + ConfigTexts.name(resource) + " now has its expected value.";
        }
    }

    /**
     * The run did not restore a config's original value, because another client changed the config after the run had set it. The other
     * client's value was kept.
     *
     * @param resource the topic or the broker
     * @param key the config's key
     * @param found the other client's value; empty if it deleted the config
     */
    record LeftToOthers(ConfigResource resource, String key, Optional<String> found) implements ThrottleEvent {
        @Override
        public String describe() {
            return "Did not restore " + key + " of " + ConfigTexts.name(resource) + ": another client has "
                    + found.map(value -> "changed it to " + ConfigTexts.shortened(value))
                            .orElse("deleted it") + ".";
        }
    }
}
