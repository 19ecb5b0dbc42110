// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.problem.Subject;
import java.util.Locale;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** What differs between the types of resources. Types and sources are compared by name, because old clients have no GROUP. */
final class Resources {
    static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

    private Resources() {}

    static ConfigResource checked(ConfigResource resource) {
        boolean valid = isOfOneBroker(resource)
                ? resource.name().matches("0|[1-9]\\d{0,9}") && Long.parseLong(resource.name()) <= Integer.MAX_VALUE
                : resource.equals(CLUSTER) || !resource.name().isBlank();
        if (!valid || resource.type() == ConfigResource.Type.UNKNOWN) {
            throw new IllegalArgumentException("Expected " + (isOfOneBroker(resource) ? "a broker id" : "a name")
                    + " for a config resource of type " + resource.type() + ", found '" + resource.name() + "'");
        }
        return resource;
    }

    static boolean isOfOneBroker(ConfigResource resource) {
        return isLoggers(resource) || (isBrokers(resource) && !resource.isDefault());
    }

    /** One broker, or the defaults of all. */
    static boolean isBrokers(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER;
    }

    static boolean isLoggers(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER_LOGGER;
    }

    static boolean isTopic(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.TOPIC;
    }

    static boolean isGroup(ConfigResource resource) {
        return resource.type().name().equals("GROUP");
    }

    static String subject(ConfigResource resource) {
        return switch (resource.type().name()) {
            case "BROKER" -> resource.isDefault() ? "the cluster" : "broker " + resource.name();
            case "BROKER_LOGGER" -> "the loggers of broker " + resource.name();
            case "CLIENT_METRICS" -> "client metrics subscription " + resource.name();
            default -> resource.type().name().toLowerCase(Locale.ROOT) + " " + resource.name();
        };
    }

    /** Whether a value from this source is set on the resource itself. */
    static boolean isSetOnResource(ConfigResource resource, ConfigEntry.ConfigSource source) {
        String own =
                resource.equals(CLUSTER) ? "DEFAULT_BROKER" : resource.type().name();
        return source.name().equals("DYNAMIC_" + own + "_CONFIG");
    }

    /** The source of a value that is set on the resource. */
    static ConfigValue.Source level(ConfigResource resource) {
        if (isBrokers(resource)) {
            return resource.isDefault()
                    ? ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT
                    : ConfigValue.Source.DYNAMIC_BROKER;
        }
        return isTopic(resource) ? ConfigValue.Source.DYNAMIC_TOPIC : ConfigValue.Source.OTHER;
    }

    /** The subject of the consents and problems of a resource. Its text is that of {@link #subject}. */
    static Subject toSubject(ConfigResource resource) {
        return switch (resource.type().name()) {
            case "BROKER" ->
                resource.isDefault() ? new Subject.Cluster() : new Subject.Broker(Integer.parseInt(resource.name()));
            case "TOPIC" -> new Subject.Topic(resource.name());
            case "GROUP" -> new Subject.Group(resource.name());
            default -> new Subject.Other(subject(resource));
        };
    }
}
