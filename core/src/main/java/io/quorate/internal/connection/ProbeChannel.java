// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.time.Time;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * One connection through Kafka's own channel, so that TLS and SASL behave as in a client. Unlike a client, it reports every error, limits
 * the size of responses, and has no metrics and no thread. Not thread-safe. {@link AddressProbe} and {@link TransportFailures} use it for a
 * diagnosis.
 */
final class ProbeChannel implements AutoCloseable {
    /** The longest single wait on the selector, which does not know of decrypted bytes that TLS has buffered. */
    private static final int TICK_MILLIS = 20;

    private static final ChannelMetadataRegistry NO_METRICS = (ChannelMetadataRegistry) Proxy.newProxyInstance(
            ChannelMetadataRegistry.class.getClassLoader(),
            new Class<?>[] {ChannelMetadataRegistry.class},
            (proxy, method, arguments) -> null);

    private Limit limit;
    private final SocketChannel socket;
    private boolean progress;
    private @Nullable Selector selector;
    private @Nullable KafkaChannel channel;

    /** The time that is left for one step. */
    record Limit(long start, Duration timeout) {
        static Limit of(Duration timeout) {
            return new Limit(Time.system().nanos(), timeout);
        }

        int millisLeft() throws InterruptedIOException {
            long left = timeout.minusNanos(Time.system().nanos() - start).toMillis();
            if (left <= 0 || Thread.currentThread().isInterrupted()) {
                throw new SocketTimeoutException();
            }
            return (int) left;
        }
    }

    /** The timeout limits each silence, so that a distant cluster has time for all its round trips. */
    ProbeChannel(Duration timeout) throws IOException {
        this.limit = Limit.of(timeout);
        this.socket = SocketChannel.open();
    }

    void connect(InetSocketAddress address) throws IOException {
        socket.socket().setTcpNoDelay(true);
        socket.socket().connect(address, limit.millisLeft());
        progress = true;
    }

    /** Completes the TLS handshake and the SASL login, if the builder has them. */
    void prepare(ChannelBuilder builder) throws IOException {
        Selector opened = Selector.open();
        selector = opened;
        SelectionKey key = socket.configureBlocking(false).register(opened, SelectionKey.OP_READ);
        KafkaChannel built =
                builder.buildChannel("0", key, ApiVersionsExchange.MAX_ANSWER, MemoryPool.NONE, NO_METRICS);
        channel = built;
        built.prepare();
        while (!built.ready()) {
            await(opened);
            built.prepare();
        }
    }

    /** Asks in version 0, which every release answers, also before a login. */
    @CanIgnoreReturnValue
    ApiVersionsResponseData apiVersions() throws IOException {
        ByteBuffer response = exchange(ByteBuffer.wrap(ApiVersionsExchange.request((short) 0)));
        return ApiVersionsExchange.response(Utils.toArray(response), (short) 0);
    }

    AbstractResponse ask(AbstractRequest request, String clientId) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), clientId, 2);
        return AbstractResponse.parseResponse(exchange(request.serializeWithHeader(header)), header);
    }

    private ByteBuffer exchange(ByteBuffer request) throws IOException {
        if (channel == null || selector == null) {
            throw new IllegalStateException("The channel is not prepared");
        }
        channel.setSend(new NetworkSend("0", ByteBufferSend.sizePrefixed(request)));
        channel.write();
        while (channel.maybeCompleteSend() == null) {
            await(selector);
            channel.write();
        }
        NetworkReceive response = null;
        while (response == null) {
            await(selector);
            channel.read();
            response = channel.maybeCompleteReceive();
        }
        return response.payload();
    }

    /** Waits for one tick at most. The timeout starts again after the connect, and whenever the previous wait found bytes to read. */
    private void await(Selector opened) throws IOException {
        if (progress) {
            limit = Limit.of(limit.timeout());
        }
        opened.selectedKeys().clear();
        opened.select(Math.min(TICK_MILLIS, limit.millisLeft()));
        progress = opened.selectedKeys().stream().anyMatch(SelectionKey::isReadable);
    }

    @Override
    public void close() {
        for (AutoCloseable part : new AutoCloseable[] {channel, selector, socket}) {
            Utils.closeQuietly(part, "connection of a diagnosis");
        }
    }
}
