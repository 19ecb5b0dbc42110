// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/**
 * How a file names an image.
 *
 * @param text as it stands there
 * @param registry the host that it is pulled from, or empty for Docker Hub
 * @param repository without the registry
 * @param tag empty if there is none
 */
record ImageName(String text, String registry, String repository, String tag) {
    static ImageName of(String text) {
        int digest = text.indexOf('@');
        String named = digest < 0 ? text : text.substring(0, digest);
        int colon = named.indexOf(':', named.lastIndexOf('/') + 1);
        String path = colon < 0 ? named : named.substring(0, colon);
        String first = path.contains("/") ? path.substring(0, path.indexOf('/')) : "";
        boolean host = first.contains(".") || first.contains(":") || first.equals("localhost");
        return new ImageName(
                text,
                host && !first.equals("docker.io") ? first : "",
                host ? path.substring(first.length() + 1) : path,
                colon < 0 ? "" : named.substring(colon + 1));
    }

    boolean isMissing() {
        return text.isEmpty();
    }

    /** Returns the last segment of the repository, such as {@code kafka} for {@code apache/kafka}. */
    String last() {
        return repository.substring(repository.lastIndexOf('/') + 1);
    }

    /** Whether this is the given repository, or a mirror of it, which adds a prefix to the name. */
    boolean isOf(String known) {
        return repository.equals(known) || repository.endsWith("/" + known);
    }

    /** Returns the tag without a prefix that ends in {@code kafka-}: {@code 3.6.1} for {@code 0.39.0-kafka-3.6.1}. */
    String release() {
        return tag.replaceFirst("^.*kafka-(?=\\d)", "");
    }

    /** Neither a release nor a digest is named. */
    boolean isUnpinned() {
        return !text.contains("@")
                && (tag.isEmpty() || release().equals("latest") || release().startsWith("latest-"));
    }
}
