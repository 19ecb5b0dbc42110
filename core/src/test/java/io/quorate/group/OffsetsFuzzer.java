// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A target of {@code .ci/fuzz}: the offsets CSV. Any exception is a finding, unless it names the file or reports a wrong encoding. */
public final class OffsetsFuzzer {
    private OffsetsFuzzer() {}

    @SuppressWarnings("CheckReturnValue")
    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        Path file = Files.write(Files.createTempFile("offsets", ".csv"), data);
        try {
            if (data.length % 2 == 0) {
                OffsetsCsv.read(file);
            } else {
                OffsetsCsv.read(file, "billing");
            }
        } catch (CharConversionException wrongEncoding) {
            return;
        } catch (IllegalArgumentException refused) {
            if (!String.valueOf(refused.getMessage()).contains(file.toString())) {
                throw refused;
            }
        } finally {
            Files.delete(file);
        }
    }
}
