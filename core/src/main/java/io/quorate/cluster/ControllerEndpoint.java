// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

/**
 * The endpoint of a controller listener.
 *
 * @param listener the listener's name, for example {@code CONTROLLER}
 * @param endpoint host and port
 */
public record ControllerEndpoint(String listener, Endpoint endpoint) {}
