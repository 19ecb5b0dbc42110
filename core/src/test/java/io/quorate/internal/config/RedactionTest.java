// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Lines;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;

class RedactionTest {
    @Test
    void aSecretOfSeveralLinesIsHiddenInATextThatWasMadePrintable() {
        String key = "-----BEGIN PRIVATE KEY-----\r\nc2VjcmV0\n\t-----END PRIVATE KEY-----\n";
        String message = "Invalid value " + key + " for ssl.keystore.key";

        for (String text :
                List.of(message, AdminErrors.reason(new InvalidRequestException(message)), Lines.hanging(message))) {
            assertThat(Redaction.hideSecrets(text, List.of(key), 1))
                    .contains("[hidden]")
                    .doesNotContain("c2VjcmV0");
        }
    }
}
