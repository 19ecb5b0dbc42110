// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.NearestName;
import io.quorate.internal.text.Reasons;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** Words the errors of one operation about topics that do not exist. Lists the topics once, when first asked. Not thread-safe. */
public final class MissingTopics {
    private final AdminCalls calls;
    private @Nullable Set<String> existing;

    public MissingTopics(AdminCalls calls) {
        this.calls = calls;
    }

    /** What to say after the name of the topic: a clause that begins with "does not exist". */
    public String describe(String topic) {
        String text = "does not exist; "
                + nearest(topic).map(name -> "did you mean " + name + "?").orElse("check the name and the cluster");
        return Reasons.typed(text, UnknownTopicOrPartitionException::new);
    }

    public Gap gap(String subject, String topic) {
        return new Gap(subject, Gap.Kind.VANISHED, Reasons.concat("it ", describe(topic)));
    }

    /** The topic that was probably meant, among those that the principal may describe. */
    public Optional<String> nearest(String topic) {
        if (existing == null) {
            existing = list();
        }
        return NearestName.of(topic, existing);
    }

    /** The caller has an error to report, which a hint must neither replace nor delay by retries. An interrupt stays set. */
    private Set<String> list() {
        try {
            return calls.withoutRetries().topics().names().get();
        } catch (KafkaException | OperationInterruptedException e) {
            return Set.of();
        }
    }
}
