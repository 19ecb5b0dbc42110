// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.console;

import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.DurabilityListener;
import java.io.PrintStream;

/** Prints a line for each finished step of a durability run. On a terminal, it also redraws a progress bar while a step runs. */
public final class ProgressBar implements DurabilityListener {
    private static final int WIDTH = 30;

    private final PrintStream out;
    private final boolean isTerminal;
    private int drawnLength;

    /**
     * Makes a bar.
     *
     * @param out where to draw
     */
    @SuppressWarnings("SystemConsoleNull") // Main sets jdk.console=java.base, which keeps it null where nobody looks
    public ProgressBar(PrintStream out) {
        this.out = out;
        this.isTerminal = System.console() != null;
    }

    @Override
    public void onEvent(DurabilityEvent event) {
        switch (event) {
            case DurabilityEvent.StepStarted started -> draw(started.position(), 0);
            case DurabilityEvent.StepAdvanced advanced ->
                draw(advanced.position(), advanced.progress().fraction());
            case DurabilityEvent.StepFinished finished -> {
                erase();
                DurabilityEvent.Position at = finished.position();
                out.printf(
                        "  %s %3d %%  %s (%s)%n",
                        bar(overall(at, 1)),
                        Math.round(100 * overall(at, 1)),
                        at.step().describe(),
                        Terminal.duration(finished.took()));
            }
            case DurabilityEvent.StepWaiting _ -> {}
        }
    }

    private void draw(DurabilityEvent.Position at, double ofStep) {
        if (isTerminal) {
            erase();
            double overall = overall(at, ofStep);
            String line = String.format(
                    "  %s %3d %%  %s",
                    bar(overall), Math.round(100 * overall), at.step().describe());
            out.print(line);
            out.flush();
            drawnLength = line.length();
        }
    }

    private void erase() {
        if (drawnLength > 0) {
            out.print("\r" + " ".repeat(drawnLength) + "\r");
            drawnLength = 0;
        }
    }

    private static double overall(DurabilityEvent.Position at, double ofStep) {
        return (at.number() - 1 + ofStep) / at.of();
    }

    private static String bar(double fraction) {
        int full = (int) Math.round(fraction * WIDTH);
        return "[" + "#".repeat(full) + ".".repeat(WIDTH - full) + "]";
    }
}
