// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.offline;

import io.quorate.Quorate;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.reassignment.json.TrafficCsv;
import io.quorate.reassignment.observe.TrafficSampler;
import io.quorate.reassignment.plan.TrafficRates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Saves a traffic sample for {@link OfflinePlan}. */
@Command(
        name = "sample-traffic",
        description = "Measures the traffic of each partition, and saves it for plan --traffic.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:the rates are saved, with their limitations",
            "1:no partition was measured; nothing is saved",
            "2:bad arguments"
        })
public final class SampleTraffic implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Option(names = "--seconds", paramLabel = "N", description = "how long to measure (default: 60)")
    private int seconds = 60;

    @Option(names = "--out", required = true, paramLabel = "FILE.csv", description = "where to write the rates")
    private @Nullable Path out;

    /** Made by picocli. */
    public SampleTraffic() {}

    @Override
    public Integer call() throws IOException {
        try {
            return sample(Objects.requireNonNull(out));
        } catch (BadInput e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), e.getMessage());
        }
    }

    private int sample(Path file) throws IOException {
        OfflinePlan.requireWritable("--out", file);
        if (seconds < 1) {
            throw new BadInput("--seconds " + seconds + ": must be 1 or more");
        }
        TrafficRates rates;
        try (Quorate quorate = connection.connect(visibility.connector())) {
            rates = TrafficSampler.of(quorate).sample(Duration.ofSeconds(seconds));
        }
        rates.limitations().forEach(limitation -> System.out.println("Limitation: " + limitation));
        if (rates.rates().isEmpty()) {
            System.out.println("No partition was measured, so nothing was saved.");
            return 1;
        }
        TrafficCsv.write(rates, file);
        System.out.println(
                "Saved the rates to " + file + " (partitions: " + rates.rates().size() + ")");
        return 0;
    }
}
