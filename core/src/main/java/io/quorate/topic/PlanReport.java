// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A report of the changes to a cluster, with their reasons and risks, as human-readable text or as JSON for pipelines.
 *
 * <pre>{@code
 * TopicReport report = topics.observe(policies);
 * PlanReport plan = topics.check(report, Mode.RECONCILE_SAFE);
 * System.out.println(plan.describe());
 * System.exit(plan.exitCode()); // 0: nothing to do, 1: error, 2: changes
 * }</pre>
 *
 * @param clusterId the cluster id
 * @param sections the differences between the declared and the actual state, grouped into named sections such as {@code topics}
 * @param remarks the undeclared ACLs and users that concern the declaration, but are not its to remove. They do not affect the exit code
 */
public record PlanReport(String clusterId, Map<String, List<Entry>> sections, List<Finding> remarks) {
    /** The status of a difference. */
    public enum Status {
        /** A fix is planned or in progress. */
        PLANNED,
        /** The plan does not fix the difference; the entry says how to fix it. */
        LEFT_OUT,
        /** The state could not be read, so it is unknown whether there is a difference. */
        UNKNOWN,
        /** The difference was fixed. */
        DONE,
        /** The fix failed, has an unknown outcome, or would be rejected by the brokers. */
        FAILED
    }

    /**
     * A difference between the declared and the actual state.
     *
     * @param subject the affected resource, for example a topic name
     * @param why the declared and the observed value
     * @param risk the risk of the fix; if the fix has several risks, this is the most severe one, and {@code why} names them all
     * @param decision how the difference is handled
     */
    public record Entry(String subject, String why, Risk risk, Decision decision) {}

    /**
     * How a difference is handled.
     *
     * @param status the status
     * @param text a description of the change, or the reason why it is not made
     */
    public record Decision(Status status, String text) {}

    /** Copies the sections and the remarks. */
    public PlanReport {
        Map<String, List<Entry>> copy = new LinkedHashMap<>();
        sections.forEach((name, entries) -> copy.put(name, List.copyOf(entries)));
        sections = Collections.unmodifiableMap(copy);
        remarks = List.copyOf(remarks);
    }

    /**
     * {@return a copy of this report with an additional section}
     *
     * @param section the section name
     * @param entries its differences
     */
    public PlanReport with(String section, List<Entry> entries) {
        Map<String, List<Entry>> more = new LinkedHashMap<>(sections);
        more.put(section, entries);
        return new PlanReport(clusterId, more, remarks);
    }

    /**
     * {@return a copy of this report with additional remarks}
     *
     * @param more the remarks, such as those of an access report
     */
    public PlanReport withRemarks(List<? extends Finding> more) {
        return new PlanReport(
                clusterId,
                sections,
                Stream.<Finding>concat(remarks.stream(), more.stream()).toList());
    }

    /**
     * Counts the differences with the given status.
     *
     * @param status the status to count
     * @return the number of entries across all sections
     */
    public long count(Status status) {
        return sections.values().stream()
                .flatMap(List::stream)
                .filter(entry -> entry.decision().status() == status)
                .count();
    }

    /**
     * Returns the exit code for a pipeline, following {@code terraform plan -detailed-exitcode}.
     *
     * @return 0 if there is no difference, whatever the remarks; 1 if something could not be read, has failed, or would be rejected by brokers;
     *     otherwise 2, which means that something differs, whether or not a fix is planned
     */
    public int exitCode() {
        if (count(Status.UNKNOWN) + count(Status.FAILED) > 0) {
            return 1;
        }
        return count(Status.PLANNED) + count(Status.LEFT_OUT) > 0 ? 2 : 0;
    }

    /**
     * {@return a human-readable report with a line for each difference, grouped by subject, and then the remarks} If many subjects have
     * identical lines, the report summarizes them.
     */
    public String describe() {
        StringBuilder text = new StringBuilder("Cluster " + clusterId + ": " + inShort());
        for (List<Entry> entries : sections.values()) {
            Map<String, String> bySubject = new LinkedHashMap<>();
            entries.forEach(entry -> bySubject.merge(entry.subject(), "\n  " + line(entry), String::concat));
            Repeats.same(bySubject.entrySet(), Map.Entry::getKey, one -> Lines.next(one.getKey()) + one.getValue())
                    .forEach(text::append);
        }
        Repeats.same(remarks.stream()
                        .map(remark ->
                                Lines.next("remark: " + remark.message()) + Lines.next("    -> " + remark.remedy()))
                        .toList())
                .forEach(text::append);
        return ReadableTimes.addTo(text.toString());
    }

    private String inShort() {
        Map<Status, String> words = new LinkedHashMap<>();
        words.put(Status.PLANNED, " to change");
        words.put(Status.DONE, " changed");
        words.put(Status.LEFT_OUT, " left unchanged");
        words.put(Status.FAILED, " failed");
        words.put(Status.UNKNOWN, " unknown");
        String counts = words.entrySet().stream()
                .filter(word -> count(word.getKey()) > 0)
                .map(word -> count(word.getKey()) + word.getValue())
                .collect(Collectors.joining(", "));
        if (!remarks.isEmpty()) {
            return (counts.isEmpty() ? "nothing to change, but " : counts + ", ") + Text.count(remarks.size(), "remark")
                    + ".";
        }
        return counts.isEmpty() ? "everything is as declared." : counts + ".";
    }

    private static String line(Entry entry) {
        String text = entry.decision().text();
        return switch (entry.decision().status()) {
            case PLANNED -> "will " + Text.printable(text) + because(entry);
            case DONE -> "done: " + Text.printable(text) + because(entry);
            // The failure of a reassignment has several lines.
            case FAILED -> "FAILED: " + text + because(entry);
            case LEFT_OUT ->
                Text.printable("not changed: " + entry.why() + " [" + entry.risk() + "]")
                        + Lines.next("    -> " + text);
            case UNKNOWN -> Text.printable(entry.why()) + Lines.next("    -> " + text);
        };
    }

    private static String because(Entry entry) {
        return " [" + entry.risk() + "]" + Lines.next("    reason: " + entry.why());
    }

    /**
     * {@return the report as a JSON object} The object has {@code clusterId}, {@code exitCode}, and an array for each section. Each array
     * element has {@code subject}, {@code status}, {@code risk}, {@code why} and {@code text}. If there are remarks, the array
     * {@code remarks} has the {@code message} and the {@code remedy} of each.
     */
    public String toJson() {
        JsonObject json = new JsonObject().put("clusterId", clusterId).put("exitCode", exitCode());
        sections.forEach((name, entries) ->
                json.put(name, entries.stream().map(PlanReport::json).toList()));
        if (!remarks.isEmpty()) {
            json.put(
                    "remarks",
                    remarks.stream()
                            .map(remark ->
                                    JsonObject.of("message", remark.message()).put("remedy", remark.remedy()))
                            .toList());
        }
        return JsonWriter.lines(json);
    }

    private static JsonObject json(Entry entry) {
        return new JsonObject()
                .put("subject", entry.subject())
                .put(
                        "status",
                        entry.decision()
                                .status()
                                .name()
                                .toLowerCase(Locale.ROOT)
                                .replace('_', '-'))
                .put("risk", entry.risk())
                .put("why", entry.why())
                .put("text", entry.decision().text());
    }
}
