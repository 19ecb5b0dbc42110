// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import io.quorate.testkit.link.Link;
import java.net.InetSocketAddress;

/**
 * A proxy port in front of a node's listener.
 *
 * @param port the port that clients and other nodes connect to
 * @param nodeId the node behind the proxy, or {@link Link#ZOOKEEPER}
 * @param forNodes the kind of traffic that other nodes send to this listener: {@code BROKER} or {@code CONTROLLER}
 * @param destination where the node listens
 */
public record Front(int port, int nodeId, Traffic forNodes, InetSocketAddress destination) {}
