// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A ticket that release 0682cb05 wrote. Tests make its plan again with the current code, and compare the two.
 *
 * @param json the text of the ticket
 */
public record ReleasedTicket(String json) {
    /** The fields that every ticket keeps byte for byte. The texts for people may be reworded. */
    private static final List<String> KEPT_FIELDS = List.of("executable", "fingerprint", "facts", "pending", "terms");

    /** Reads {@code ticket-NAME.json}. */
    public static ReleasedTicket named(String name) throws IOException {
        return new ReleasedTicket(
                ReleasedFile.of("0682cb05/ticket-" + name + ".json").text());
    }

    /** Asserts that the ticket covers the plan, and that the plan's own ticket has the same facts, terms and other fields. */
    public void assertIsOf(Plan plan, String... otherFields) {
        String current = plan.toJson();
        Stream.concat(KEPT_FIELDS.stream(), Stream.of(otherFields))
                .forEach(name -> assertThat(field(current, name)).isEqualTo(field(json, name)));
        assertThat(field(json, "fingerprint")).contains(plan.fingerprint());
        plan.requireSameAs(json);
    }

    /** Asserts that the ticket does not cover the plan, and that the refusal names the difference. */
    public void assertRefuses(Plan plan, String difference) {
        assertThatThrownBy(() -> plan.requireSameAs(json))
                .isInstanceOf(PlanChangedException.class)
                .hasMessageContaining(difference);
    }

    /** Returns the text of a top-level field, which is recognized by its indentation. */
    private static String field(String ticket, String name) {
        Matcher field = Pattern.compile("(?ms)^  \"" + name + "\": .*?(?=,\\n  \"|\\n})")
                .matcher(ticket);
        assertThat(field.find()).as("%s in %s", name, ticket).isTrue();
        return field.group();
    }
}
