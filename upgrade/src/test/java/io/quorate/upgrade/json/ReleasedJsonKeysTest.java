// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import io.quorate.architecture.ReleasedFile;
import io.quorate.architecture.ReleasedJsonKeys;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import org.apache.kafka.common.errors.TopicAuthorizationException;

class ReleasedJsonKeysTest extends ReleasedJsonKeys {
    @Override
    protected List<Object> samples() {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("2319528/upgrade-plan-3.9.json").path())) {
            return List.of(
                    UpgradePlanJson.read(in),
                    new Subject.Topic("x"),
                    Reason.of(TopicAuthorizationException.class, new Subject.Topic("x"), "x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
