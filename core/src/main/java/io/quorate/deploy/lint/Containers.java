// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Set;
import java.util.regex.Pattern;

/** Tells which containers run a node of Kafka. */
final class Containers {
    /** Only a broker or controller is told such things. */
    private static final Pattern MARK = Pattern.compile(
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
        /** Its name says Kafka, and nothing says more. */
        UNCLEAR,
        OTHER
    }

    /**
     * Judges by what a container is told, and by its image only if that is known.
     *
     * @param name of the service or container
     * @param image empty if it is built
     * @param variables names of its variables
     * @param words its command, or empty for that of the image
     */
    static Kind kind(String name, KafkaImage image, Set<String> variables, String words) {
        if (Commands.startsKafka(words)) {
            return Kind.NODE;
        }
        if (image.isOther()) {
            return Kind.UNCLEAR;
        }
        if (TOOL.matcher(words).find() && !Commands.runsEntryPoint(words)) {
            return Kind.OTHER;
        }
        boolean marked =
                variables.stream().anyMatch(variable -> MARK.matcher(variable).matches());
        boolean starts = image.isKnown() && !image.name.isMissing() && !image.facts.isTrue("idle");
        if (marked) {
            return Kind.NODE;
        }
        if (starts) {
            return words.isEmpty()
                            || Commands.runsEntryPoint(words)
                            || START.matcher(words).find()
                    ? Kind.NODE
                    : Kind.OTHER; // a container for tools, such as one that waits with tail -f
        }
        boolean nameless = image.name.isMissing() || image.name.repository().contains("$");
        boolean unclear = nameless
                ? BROKER_NAME.matcher(name).matches()
                : BROKER_IMAGE.matcher(image.name.last()).matches();
        return unclear ? Kind.UNCLEAR : Kind.OTHER;
    }

    /** Says why a container was not looked at. */
    static String unclear(String name, KafkaImage image) {
        if (image.isOther()) {
            return name + " runs " + image.name.repository()
                    + ", which implements Kafka's protocol but is a different product, so no lint rule applies."
                    + " Check it with its own tools";
        }
        return name + " may be a Kafka node, but its properties cannot be determined: " + unknownImage(name, image);
    }

    /** Says what is not known of an image. */
    static String unknownImage(String name, KafkaImage image) {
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
