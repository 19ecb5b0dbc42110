// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.text;

import io.quorate.problem.Subject;
import org.apache.kafka.common.config.ConfigResource;

/** Names config resources and their values in messages. */
public final class ConfigTexts {
    private static final int LONG = 120;

    private ConfigTexts() {}

    public static String name(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.BROKER) {
            return resource.name().isEmpty() ? "all brokers" : "broker " + resource.name();
        }
        return "topic " + resource.name();
    }

    public static Subject subject(ConfigResource resource) {
        if (resource.type() != ConfigResource.Type.BROKER) {
            return new Subject.Topic(resource.name());
        }
        return resource.name().isEmpty()
                ? new Subject.Other(name(resource))
                : new Subject.Broker(Integer.parseInt(resource.name()));
    }

    public static String shortened(String value) {
        return value.length() <= LONG ? "\"" + value + "\"" : "\"" + value.substring(0, LONG) + "...\"";
    }
}
