// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;

class PropertiesEntryProperties {
    @Property(tries = 5_000)
    void theEntriesOneByOneGiveWhatJavaLoads(
            @ForAll
                    @StringLength(max = 20)
                    @Chars({'a', 'b', '=', ' ', '#', '!', '\\', '\n', '\r', '\f', '\u0085', '\u2028'})
                    String start)
            throws IOException {
        String text = start + "\nend=1\n";
        Properties ofJava = new Properties();
        ofJava.load(new StringReader(text));
        Properties ofEntries = new Properties();

        PropertiesEntry.split(text).stream()
                .filter(PropertiesEntry::isSetting)
                .forEach(entry -> ofEntries.putAll(PropertiesEntry.parse(List.of(entry))));

        assertThat(ofEntries).isEqualTo(ofJava);
    }
}
