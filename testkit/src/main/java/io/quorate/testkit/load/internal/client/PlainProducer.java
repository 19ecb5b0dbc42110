// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;

/** A producer without transactions. A record counts as acknowledged when its send succeeds. */
public final class PlainProducer extends LoadProducer {
    public PlainProducer(LoadContext context, int index, Map<String, Object> config, Pace pace) {
        super(context, index, config, pace);
    }

    @Override
    public void sendWith(Producer<byte[], byte[]> client) throws InterruptedException {
        while (maySend() && !isBroken()) {
            sendNext(client, sent -> (metadata, error) -> {
                if (error == null) {
                    context()
                            .history()
                            .partition(sent.partition())
                            .settle(index(), sent.sequence(), Outcome.ACKNOWLEDGED);
                    context().recordAcknowledgement(sent.partition(), sent.dueNanos());
                }
            });
        }
    }
}
