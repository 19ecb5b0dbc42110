// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Set;
import java.util.regex.Pattern;

/** Decides which containers run a Kafka node, for {@link ComposeReader} and {@link KubernetesReader}. */
final class Containers {
    /** Variables that are set only for a broker or controller. */
    private static final Pattern NODE_VARIABLE = Pattern.compile(
            "KAFKA_(CFG_.+|PROCESS_ROLES|CONTROLLER_QUORUM_VOTERS|ZOOKEEPER_CONNECT|ADVERTISED_LISTENERS|ADVERTISED_HOST_NAME"
                    + "|LISTENER_SECURITY_PROTOCOL_MAP|INTER_BROKER_LISTENER_NAME|NODE_ID|BROKER_ID)");

    private static final Pattern BROKER_IMAGE =
            Pattern.compile("kafka([-_]?(server|broker|kraft|native|zookeeper|docker))?|fast-data-dev");
    private static final Pattern BROKER_NAME = Pattern.compile(".*(kafka|broker)[-_]?\\d*");
    private static final Pattern TOOL = Pattern.compile(
            "(kafka-(topics|console|configs|acls|consumer-groups|reassign|storage|producer|consumer|verifiable|mirror-maker)"
                    + "|connect-(distributed|standalone)|connect-mirror-maker|zookeeper-server-start|\\bsleep\\b|\\bcub\\b|\\bkcat\\b)");

    /** A script of the user's own that may start Kafka. */
    private static final Pattern START = Pattern.compile("start|\\brun\\b|server\\.properties");

    private Containers() {}

    /** What a container is. */
    enum Kind {
        NODE,
        /** Its name or image suggests Kafka, but it cannot be checked, so it is reported as not read. */
        UNCLEAR,
        OTHER
    }

    /**
     * Classifies a container by its command first, then by its variables, and last by its image and name.
     *
     * @param name the name of the service or container
     * @param image its image, whose name is empty if the image is built locally
     * @param variables the names of its variables
     * @param command its command, or empty for that of the image
     */
    static Kind kind(String name, KafkaImage image, Set<String> variables, String command) {
        if (Commands.startsKafka(command)) {
            return Kind.NODE;
        }
        if (image.isOtherProduct()) {
            return Kind.UNCLEAR;
        }
        if (TOOL.matcher(command).find() && !Commands.runsEntryPoint(command)) {
            return Kind.OTHER;
        }
        boolean hasNodeVariable = variables.stream()
                .anyMatch(variable -> NODE_VARIABLE.matcher(variable).matches());
        boolean imageStartsKafka = image.isKnown() && !image.name.isMissing() && !image.facts.isTrue("idle");
        if (hasNodeVariable) {
            return Kind.NODE;
        }
        if (imageStartsKafka) {
            return command.isEmpty()
                            || Commands.runsEntryPoint(command)
                            || START.matcher(command).find()
                    ? Kind.NODE
                    : Kind.OTHER; // a container for tools, such as one that waits with tail -f
        }
        boolean nameless = image.name.isMissing() || image.name.repository().contains("$");
        boolean unclear = nameless
                ? BROKER_NAME.matcher(name).matches()
                : BROKER_IMAGE.matcher(image.name.last()).matches();
        return unclear ? Kind.UNCLEAR : Kind.OTHER;
    }

    /** Returns the reason why a container of kind {@code UNCLEAR} was not checked. */
    static String describeUnclear(String name, KafkaImage image) {
        if (image.isOtherProduct()) {
            return name + " runs " + image.name.repository()
                    + ", which implements Kafka's protocol but is a different product, so no lint rule applies."
                    + " Check it with its own tools";
        }
        return name + " may be a Kafka node, but its properties cannot be determined: "
                + describeUnknownImage(name, image);
    }

    /** Returns the reason why the defaults of an image are unknown, with a remedy. */
    static String describeUnknownImage(String name, KafkaImage image) {
        if (image.name.isMissing()) {
            return name
                    + " uses a locally built image, so only its variables are known, not the image's defaults. Also lint"
                    + " the server.properties that it generates";
        }
        if (image.name.text().contains("$")) {
            return "the image of " + name + " is " + image.name.text()
                    + ", and the variable has no value in these files. Specify the image name, or add the .env file";
        }
        return "image " + image.name.text() + " of " + name
                + " is unknown, and so are its defaults. Also lint the server.properties that it generates";
    }
}
