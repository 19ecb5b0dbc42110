// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.console;

import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.progress.ReassignmentProgress;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;

/** Shows the progress of a reassignment: a bar that is redrawn on a terminal, or a line for every 10 % if the output is redirected. */
public final class ReassignmentBar implements ReassignmentListener {
    private static final int WIDTH = 30;
    private static final double MEBIBYTE = 1 << 20;

    private final PrintStream out;
    private final boolean isTerminal;
    private int drawnLength;
    private int tenths = -1;

    /**
     * Makes a bar.
     *
     * @param out where to draw
     */
    @SuppressWarnings("SystemConsoleNull") // Main sets jdk.console=java.base, which keeps it null where nobody looks
    public ReassignmentBar(PrintStream out) {
        this.out = out;
        this.isTerminal = System.console() != null;
    }

    @Override
    public void onEvent(ReassignmentEvent event) {
        switch (event) {
            case ReassignmentEvent.Advanced advanced -> draw(advanced.progress());
            case ReassignmentEvent.Holding _,
                    ReassignmentEvent.DestinationLost _,
                    ReassignmentEvent.Stalled _,
                    ReassignmentEvent.WedgeFound _,
                    ReassignmentEvent.ThrottleNoticed _ -> {
                erase();
                out.println("  " + event.describe());
            }
            case ReassignmentEvent.Ended _ -> erase();
            case ReassignmentEvent.Started _,
                    ReassignmentEvent.PhaseChanged _,
                    ReassignmentEvent.MovesStarted _,
                    ReassignmentEvent.MoveSettled _,
                    ReassignmentEvent.Redirected _ -> {}
        }
    }

    private void draw(ReassignmentProgress progress) {
        int now = (int) Math.floor(progress.fraction() * 10);
        if (isTerminal) {
            erase();
            String line = line(progress);
            out.print(line);
            out.flush();
            drawnLength = line.length();
        } else if (now > tenths) {
            tenths = now;
            out.println(line(progress));
        }
    }

    private void erase() {
        if (drawnLength > 0) {
            out.print("\r" + " ".repeat(drawnLength) + "\r");
            drawnLength = 0;
        }
    }

    private static String line(ReassignmentProgress progress) {
        int full = (int) Math.round(progress.fraction() * WIDTH);
        return String.format(
                Locale.ROOT,
                "  [%s%s] %3.0f %%  %.1f of %.1f MiB, %.1f MiB/s, %d of %d partitions%s",
                "#".repeat(full),
                ".".repeat(WIDTH - full),
                Math.floor(progress.fraction() * 100),
                progress.copied().bytes() / MEBIBYTE,
                progress.copied().bytesTotal() / MEBIBYTE,
                progress.copied().bytesPerSecond() / MEBIBYTE,
                progress.count(MoveState.DONE),
                progress.total(),
                progress.eta().map(ReassignmentBar::left).orElse(""));
    }

    private static String left(Duration eta) {
        return ", about " + Terminal.elapsed(eta) + " left";
    }
}
