// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import java.util.Arrays;

/**
 * The priority queue of the searches in {@link ResidualGraph}. It returns the node with the smallest distance first, and nodes of equal
 * distance in the order in which they were put. Distances are small integers, so each has its own bucket, a doubly linked list in arrays
 * (Dial's buckets).
 */
final class NodeQueue {
    /** Stands for no node, or no bucket. */
    private static final int END = -1;

    /** Added to a distance, which may be negative, to get its bucket. */
    private final int offset;

    /** By bucket: its first node. */
    private final int[] head;

    /** By bucket: its last node. */
    private final int[] tail;

    /** By node: the next node in its bucket. */
    private final int[] next;

    /** By node: the previous node in its bucket. */
    private final int[] previous;

    /** By node: its bucket, or {@code END} if it is not queued. */
    private final int[] bucketOf;

    /** All buckets below this one are empty. */
    private int lowestBucket;

    NodeQueue(int nodeCount, int maxAbsDistance) {
        this.offset = maxAbsDistance;
        this.head = new int[2 * maxAbsDistance + 1];
        this.tail = new int[2 * maxAbsDistance + 1];
        this.next = new int[nodeCount];
        this.previous = new int[nodeCount];
        this.bucketOf = new int[nodeCount];
        clear();
    }

    void clear() {
        Arrays.fill(head, END);
        Arrays.fill(tail, END);
        Arrays.fill(bucketOf, END);
        lowestBucket = head.length;
    }

    /** Adds a node, or moves it to its new distance if it is already queued. */
    void put(int node, int distance) {
        if (bucketOf[node] != END) {
            unlink(node);
        }
        int bucket = distance + offset;
        bucketOf[node] = bucket;
        next[node] = END;
        previous[node] = tail[bucket];
        if (tail[bucket] == END) {
            head[bucket] = node;
        } else {
            next[tail[bucket]] = node;
        }
        tail[bucket] = node;
        lowestBucket = Math.min(lowestBucket, bucket);
    }

    /** Removes and returns the nearest node, or returns -1 if the queue is empty. */
    int poll() {
        while (lowestBucket < head.length && head[lowestBucket] == END) {
            lowestBucket++;
        }
        if (lowestBucket == head.length) {
            return END;
        }
        int node = head[lowestBucket];
        unlink(node);
        return node;
    }

    private void unlink(int node) {
        int bucket = bucketOf[node];
        if (previous[node] == END) {
            head[bucket] = next[node];
        } else {
            next[previous[node]] = next[node];
        }
        if (next[node] == END) {
            tail[bucket] = previous[node];
        } else {
            previous[next[node]] = previous[node];
        }
        bucketOf[node] = END;
    }
}
