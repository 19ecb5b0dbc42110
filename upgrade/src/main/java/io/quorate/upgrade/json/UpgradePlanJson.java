// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import io.quorate.internal.document.JsonInput;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.Approval;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/**
 * Serializes upgrade plans to and from UTF-8 JSON. The same plan always produces the same bytes. The caller closes the streams.
 *
 * <p>The JSON contains the whole plan except for secret config values, such as passwords. Pass those values to {@link #read(InputStream,
 * Map)}. You may reformat the JSON. If you edit its content, the checksums no longer match and the plan is rejected. An upgrade checks the
 * preconditions of a saved plan again before it stops the first node.
 */
public final class UpgradePlanJson {
    /** The first format. A new format number is needed whenever a reader of the older format could not read the newer one. */
    static final int FORMAT = 1;
    /** Format 1 with secrets left out. A reader of format 1 must refuse it, because it would configure the placeholder. */
    static final int WITHOUT_SECRETS = 2;
    /** Adds chosen nodes, and changes for a role or a node. A reader of lower formats must refuse it, because it would ignore them. */
    static final int SCOPED = 3;

    private static final JsonFactory JSON = JsonTree.parserFactoryBuilder()
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .build();

    private UpgradePlanJson() {}

    /**
     * Writes a plan.
     *
     * @param plan the plan
     * @param out the stream to write to; it is flushed
     * @throws IOException if the stream cannot be written
     */
    public static void write(UpgradePlan plan, OutputStream out) throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.useDefaultPrettyPrinter();
            JsonWriter.write(json, Approval.withChecksums(PlanWriter.plan(plan)));
        }
    }

    /**
     * Reads a plan. The JSON contains no secrets. If the plan's config change sets secrets, you cannot start the returned plan. You can
     * still describe the plan, and finalize or roll back its upgrade. To start such a plan, use {@link #read(InputStream, Map)}.
     *
     * @param in a stream that contains one JSON document
     * @return the plan
     * @throws UpgradePlanJsonException if the input is not a valid plan; the message gives the location and what was expected
     * @throws IOException if the stream cannot be read
     */
    public static UpgradePlan read(InputStream in) throws IOException {
        return parse(in, Map.of());
    }

    /**
     * Reads a plan whose config change has secrets.
     *
     * @param in a stream that contains one JSON document
     * @param secrets the value of each setting that the JSON shows as {@code [hidden]}; other entries of the map are ignored. If a secret
     *     is set only for one node or one role, prefix the key with the node id or the role name: {@code 2/ssl.key.password},
     *     {@code broker/ssl.key.password}
     * @return the plan
     * @throws UpgradePlanJsonException if the input is not a plan, or a secret is missing
     * @throws IOException if the stream cannot be read
     */
    public static UpgradePlan read(InputStream in, Map<String, String> secrets) throws IOException {
        UpgradePlan plan = parse(in, secrets);
        List<String> missing = Changes.secrets(plan.request()).keysWithMissingValue();
        if (!missing.isEmpty()) {
            IllegalArgumentException cause =
                    new IllegalArgumentException("no value was given for the secrets " + missing);
            throw new UpgradePlanJsonException(String.valueOf(cause.getMessage()), cause);
        }
        return plan;
    }

    private static UpgradePlan parse(InputStream in, Map<String, String> secrets) throws IOException {
        try {
            JsonTree document = JsonInput.read(in, Map.of());
            int format = document.get("format").integer();
            if (format < FORMAT || format > SCOPED) {
                throw new IllegalArgumentException("unsupported format " + format + ", expected " + FORMAT + " to "
                        + SCOPED + ". Read it with the release that wrote it, or plan again");
            }
            UpgradePlan plan = PlanReader.plan(document, secrets);
            List<String> edits = Approval.describeEditedFields(JsonWriter.line(document.valueAs(Map.class)));
            if (!edits.isEmpty()) {
                throw new IllegalArgumentException(String.join("; ", edits) + ". Change the request, and plan again");
            }
            return plan;
        } catch (IllegalArgumentException e) {
            throw new UpgradePlanJsonException(String.valueOf(e.getMessage()), e);
        }
    }
}
