// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import io.quorate.internal.text.Svg;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.UpgradeResult;
import j2html.tags.DomContent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the timeline of a run as SVG: a row for each restart, with bars for stopping, catching up and settling. {@link RunPage} uses it.
 */
final class RestartTimelineChart {
    private static final int LABELS = 260;
    private static final int WIDTH = 900;
    private static final int LINE = 22;
    private static final int BAR = 14;
    private static final int HEAD = 22;

    private final UpgradeResult result;
    private final double perMilli;

    RestartTimelineChart(UpgradeResult result) {
        this.result = result;
        this.perMilli = (double) WIDTH / Math.max(1, result.duration().toMillis());
    }

    DomContent draw() {
        List<DomContent> shapes = new ArrayList<>();
        shapes.add(Svg.text("soft", LABELS, 14, "0 s"));
        shapes.add(Svg.text("soft", LABELS + WIDTH - 40, 14, Text.elapsed(result.duration())));
        int y = HEAD;
        for (NodeTiming timing : result.timings()) {
            shapes.add(Svg.text("", 0, y + 11, "node " + timing.nodeId() + " " + DisplayNames.of(timing.roll())));
            Duration from = Duration.between(result.began(), timing.began());
            // The names are CSS classes of Style. "canary" and "node" only select the colors here.
            shapes.add(bar("stopping", from, timing.stop(), y));
            shapes.add(bar("canary", from.plus(timing.stop()), timing.rejoin(), y));
            shapes.add(bar("node", from.plus(timing.stop()).plus(timing.rejoin()), timing.settle(), y));
            y += LINE;
        }
        return Svg.fixedPicture(LABELS + WIDTH, y, "Timeline of node restarts").with(shapes);
    }

    private DomContent bar(String style, Duration from, Duration length, int y) {
        long x = LABELS + Math.round(from.toMillis() * perMilli);
        long width = Math.max(1, Math.round(length.toMillis() * perMilli));
        return Svg.rect(style, (double) x, y, (double) width, BAR)
                .with(Svg.hint(style + " " + Text.elapsedTenths(length)));
    }
}
