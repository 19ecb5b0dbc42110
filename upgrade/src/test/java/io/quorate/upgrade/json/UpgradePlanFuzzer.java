// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;

/** A target of {@code .ci/fuzz}: upgrade plans. Any exception but the documented one is a finding. */
public final class UpgradePlanFuzzer {
    private UpgradePlanFuzzer() {}

    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        try {
            UpgradePlanJson.read(new ByteArrayInputStream(data));
        } catch (UpgradePlanJsonException | CharConversionException refused) {
            return;
        }
    }
}
