// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.observe.KafkaVersionProbe;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks a node for its {@code ApiVersions} over a socket of its own, for {@link KafkaVersionProbe}. Nodes answer this request before
 * authentication. {@code Admin} cannot be used: it reaches no controller whose {@code metadata.version} is below 3.7-IV0, and it chooses
 * the broker itself for requests that any broker may answer.
 */
public final class ApiVersionsExchange {
    private static final int API_KEY = 18;
    private static final int CORRELATION_ID = 1;

    /** Since Kafka 2.4, and the first with features. An older node answers it with an error in version 0. */
    private static final short WITH_FEATURES = 3;

    /** The longest observed response is 1 kB, so a peer that announces more than this limit is not Kafka. */
    static final int MAX_ANSWER = 1 << 20;

    /** The first two bytes with which a TLS listener refuses plaintext: a record of type alert, major version 3. */
    private static final int TLS_ALERT = 0x1503;

    private static final String NOT_KAFKA = "not a Kafka response: ";
    private static final Pattern REFUSED_SIZE = Pattern.compile("size = (-?\\d+)");

    private final SocketFactory sockets;
    private final Duration timeout;

    public ApiVersionsExchange(SocketFactory sockets, Duration timeout) {
        this.sockets = sockets;
        this.timeout = timeout;
    }

    public ApiVersionsResponseData ask(Endpoint endpoint) throws IOException {
        ApiVersionsResponseData answer = ask(endpoint, WITH_FEATURES);
        return answer.errorCode() == Errors.UNSUPPORTED_VERSION.code() ? ask(endpoint, (short) 0) : answer;
    }

    private ApiVersionsResponseData ask(Endpoint endpoint, short version) throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        try (Socket socket = sockets.createSocket()) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), millis);
            socket.setSoTimeout(millis);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            byte[] request = request(version);
            out.writeInt(request.length);
            out.write(request);
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int length = in.readInt();
            if (length >>> 16 == TLS_ALERT) {
                throw new IOException(
                        "the listener requires TLS: configure it with sockets(ClientSockets.of(clientConfig))");
            }
            if (length < 0 || length > MAX_ANSWER) {
                throw new IOException(NOT_KAFKA + "its length is " + length + " bytes");
            }
            byte[] response = new byte[length];
            in.readFully(response);
            return response(response, version);
        }
    }

    /** Whether Kafka's channel or {@link #response} failed because the peer speaks another protocol. */
    static boolean isNotKafka(Exception error) {
        return error instanceof InvalidReceiveException
                || String.valueOf(error.getMessage()).startsWith(NOT_KAFKA);
    }

    /** Whether Kafka's channel took the start of a TLS alert for the size of a response, which only its message tells. */
    static boolean isTlsAlert(Exception error) {
        Matcher size = REFUSED_SIZE.matcher(String.valueOf(error.getMessage()));
        return error instanceof InvalidReceiveException
                && size.find()
                && Integer.parseInt(size.group(1)) >>> 16 == TLS_ALERT;
    }

    static byte[] request(short version) {
        byte[] client = "quorate".getBytes(StandardCharsets.US_ASCII);
        ByteBuffer buffer = ByteBuffer.allocate(64);
        buffer.putShort((short) API_KEY).putShort(version).putInt(CORRELATION_ID);
        buffer.putShort((short) client.length).put(client);
        if (version >= WITH_FEATURES) {
            // Tagged fields of the header; name and version of the software as compact strings; tagged fields of the
            // body.
            buffer.put((byte) 0);
            buffer.put((byte) (client.length + 1)).put(client);
            buffer.put((byte) 2).put((byte) '1');
            buffer.put((byte) 0);
        }
        byte[] bytes = new byte[buffer.flip().remaining()];
        buffer.get(bytes);
        return bytes;
    }

    static ApiVersionsResponseData response(byte[] bytes, short version) throws IOException {
        if (bytes.length < 6) {
            throw new IOException(NOT_KAFKA + "its length is " + bytes.length + " bytes");
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int correlationId = buffer.getInt();
        if (correlationId != CORRELATION_ID) {
            throw new IOException(NOT_KAFKA + "expected correlation id " + CORRELATION_ID + ", found " + correlationId);
        }
        // A node that does not support the requested version responds in version 0.
        boolean refused = buffer.getShort(buffer.position()) == Errors.UNSUPPORTED_VERSION.code();
        try {
            return new ApiVersionsResponseData(new ByteBufferAccessor(buffer), refused ? (short) 0 : version);
        } catch (RuntimeException e) {
            throw new IOException(NOT_KAFKA + e.getMessage(), e);
        }
    }
}
