// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.link.Link;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Kills nodes, one after the other, while something else goes on, and starts each again after some seconds. */
final class DyingNodes implements AutoCloseable {
    private static final int BETWEEN = 20;
    private static final int DEAD = 4;

    private final TestCluster cluster;
    private final CountDownLatch end = new CountDownLatch(1);
    private final Thread thread;

    private DyingNodes(TestCluster cluster, List<Integer> nodes) {
        this.cluster = cluster;
        this.thread = new Thread(() -> killInTurn(nodes), "dying-nodes");
        thread.setDaemon(true);
    }

    /** Each of the controllers, so that the active one is among them; or ZooKeeper. */
    static DyingNodes of(TestCluster cluster, String which) {
        DyingNodes nodes =
                new DyingNodes(cluster, which.equals("zookeeper") ? List.of(Link.ZOOKEEPER) : List.of(101, 102, 103));
        nodes.thread.start();
        return nodes;
    }

    private void killInTurn(List<Integer> nodes) {
        try {
            for (int turn = 0; !end.await(BETWEEN, TimeUnit.SECONDS); turn++) {
                int node = nodes.get(turn % nodes.size());
                if (node != Link.ZOOKEEPER && cluster.node(node).pid().isEmpty()) {
                    continue;
                }
                System.out.println("killed: " + (node == Link.ZOOKEEPER ? "ZooKeeper" : "node " + node));
                cluster.kill(node);
                TimeUnit.SECONDS.sleep(DEAD);
                cluster.launch(node);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        end.countDown();
        try {
            thread.join(TimeUnit.MINUTES.toMillis(2));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
