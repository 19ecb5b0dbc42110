// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.cluster.Endpoint;
import java.util.Optional;

/** The {@code host:port} of a listener or a controller, as written: an IPv6 host keeps its brackets, and a missing part is empty. */
public record WrittenAddress(String host, String port) {
    public static WrittenAddress parse(String text) {
        int colon = text.endsWith("]") ? -1 : text.lastIndexOf(':');
        return colon < 0
                ? new WrittenAddress(text, "")
                : new WrittenAddress(text.substring(0, colon), text.substring(colon + 1));
    }

    public String hostWithoutBrackets() {
        return host.replaceAll("^\\[|]$", "");
    }

    /** Returns why Kafka's parser refuses the address, as a clause. It checks the range of the port only later. */
    public Optional<String> refusal() {
        if (!hostWithoutBrackets().matches("[\\w%.:-]*")) {
            return Optional.of("its host has characters that Kafka does not accept");
        }
        return port.matches("-?\\d{1,9}")
                ? Optional.empty()
                : Optional.of(port.isEmpty() ? "it has no port" : "its port is not a number");
    }

    /** Returns the host, without brackets and perhaps empty, and the port, unless Kafka refuses the address. */
    public Optional<Endpoint> endpoint() {
        return refusal().isPresent()
                ? Optional.empty()
                : Optional.of(new Endpoint(hostWithoutBrackets(), Integer.parseInt(port)));
    }

    /** Whether a broker that advertises this address may report this endpoint. For an empty host it reports the machine's name. */
    public boolean mayBe(Endpoint reported) {
        return port.equals(String.valueOf(reported.port()))
                && (host.isEmpty() || hostWithoutBrackets().equalsIgnoreCase(reported.host()));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
