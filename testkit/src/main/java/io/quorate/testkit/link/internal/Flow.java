// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * One direction of a {@link Connection}. Queues the bytes read from the source until the link's latency and bandwidth let them reach the
 * sink.
 */
final class Flow {
    /** Reading stops when this many bytes are queued, which puts back pressure on the sender. */
    private static final int WINDOW = 1 << 20;

    private record Chunk(ByteBuffer bytes, long due) {}

    private final SocketChannel source;
    private final SocketChannel sink;
    private final LinkState.Lane lane;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private long queuedBytes;
    private boolean sourceEnded;
    private boolean sinkEnded;
    private boolean sinkFull;

    Flow(SocketChannel source, SocketChannel sink, LinkState.Lane lane) {
        this.source = source;
        this.sink = sink;
        this.lane = lane;
    }

    boolean wantsToRead() {
        return !sourceEnded && !lane.isCut() && queuedBytes < WINDOW;
    }

    boolean wantsToWrite() {
        return sinkFull && !lane.isCut();
    }

    boolean isOver() {
        return sinkEnded;
    }

    /** The time at which the next chunk is due, or {@code Long.MAX_VALUE} if the queue is empty, the sink is full or the link is cut. */
    long nextDue() {
        Chunk first = chunks.peekFirst();
        return first == null || sinkFull || lane.isCut() ? Long.MAX_VALUE : first.due();
    }

    void read(ByteBuffer scratch, long now) throws IOException {
        scratch.clear();
        int count = source.read(scratch);
        if (count < 0) {
            sourceEnded = true;
            return;
        }
        if (count > 0) {
            byte[] copy = new byte[count];
            scratch.flip().get(copy);
            chunks.addLast(new Chunk(ByteBuffer.wrap(copy), lane.scheduleArrival(now, count)));
            queuedBytes += count;
        }
    }

    /** Recomputes the due times after the link's condition has changed. A queued chunk can become due earlier, but never later. */
    void reschedule(long now) {
        for (int i = chunks.size(); i > 0; i--) {
            Chunk chunk = chunks.removeFirst();
            long arrival = lane.scheduleArrival(now, chunk.bytes().remaining());
            chunks.addLast(new Chunk(chunk.bytes(), Math.min(chunk.due(), arrival)));
        }
    }

    void write(long now) throws IOException {
        if (lane.isCut()) {
            return;
        }
        sinkFull = false;
        while (!chunks.isEmpty() && chunks.getFirst().due() <= now) {
            ByteBuffer bytes = chunks.getFirst().bytes();
            queuedBytes -= sink.write(bytes);
            if (bytes.hasRemaining()) {
                sinkFull = true;
                return;
            }
            chunks.removeFirst();
        }
        if (sourceEnded && chunks.isEmpty() && !sinkEnded) {
            sinkEnded = true;
            sink.shutdownOutput();
        }
    }
}
