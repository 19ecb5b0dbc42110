// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.internal.file.JournalFile;
import java.util.List;
import java.util.function.Consumer;

/** An open session of a {@link FileJournal}: the file of one plan, with one JSON record per line. */
record FileSession(JournalFile file, String clusterId, String planId) implements JournalSession {
    @Override
    public void replay(Consumer<JournalRecord> reader) {
        file.read((text, where) -> reader.accept(JournalJson.read(text, where)));
    }

    @Override
    public void append(List<? extends JournalRecord> records) {
        file.append(records.stream().map(JournalJson::write).toList());
    }

    @Override
    public void forget() {
        file.delete();
    }

    @Override
    public void close() {
        file.close();
    }
}
