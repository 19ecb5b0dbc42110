// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import static j2html.TagCreator.tag;

import io.quorate.internal.text.Svg;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Wave;
import j2html.tags.ContainerTag;
import j2html.tags.DomContent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Draws a roll as SVG for {@link PlanPage}: a column for each wave, a lane for each rack and one for the controllers, and a box for each
 * node.
 */
final class RollChart {
    private static final int LABEL_WIDTH = 150;
    private static final int BOX = 34;
    private static final int BOX_HEIGHT = 20;
    private static final int GAP = 4;
    private static final int HEAD = 24;

    /** If a wave has more nodes than this in one lane, they are drawn as one box with their count. */
    private static final int MAX_BOXES = 12;

    private final Roll roll;
    private final List<String> lanes;

    RollChart(Roll roll) {
        this.roll = roll;
        this.lanes = lanes(roll);
    }

    private static List<String> lanes(Roll roll) {
        Set<String> names = new LinkedHashSet<>();
        roll.steps().stream()
                .sorted(Comparator.comparingInt((NodeStep step) -> step.role() == NodeRole.CONTROLLER ? 0 : 1)
                        .thenComparing(RollChart::lane))
                .forEach(step -> names.add(lane(step)));
        return List.copyOf(names);
    }

    private static String lane(NodeStep step) {
        return step.role() == NodeRole.CONTROLLER
                ? "controllers"
                : step.rack().map(rack -> "rack " + rack).orElse("no rack");
    }

    DomContent draw(String label) {
        List<DomContent> shapes = new ArrayList<>();
        int[] tops = laneTops();
        int bottom = tops[lanes.size()];
        int right = LABEL_WIDTH + roll.waves().size() * (BOX + 2 * GAP) + GAP;
        for (int i = 0; i < lanes.size(); i++) {
            shapes.add(Svg.text("soft", 0, tops[i] + 15, lanes.get(i)));
            shapes.add(Svg.line("rule", 0, tops[i] - GAP, right, tops[i] - GAP));
        }
        for (int number = 0; number < roll.waves().size(); number++) {
            int x = LABEL_WIDTH + number * (BOX + 2 * GAP);
            shapes.add(Svg.text("soft", x + 10, 14, String.valueOf(number + 1)));
            shapes.addAll(boxes(roll.waves().get(number), x, tops));
        }
        return Svg.fixedPicture(right, bottom, label).with(shapes);
    }

    /**
     * The y coordinate of each lane's top, followed by that of the last lane's bottom. A lane's height is that of the wave with the most
     * nodes in it. If those are more than {@link #MAX_BOXES}, the lane is one box high, so a smaller wave, whose nodes are drawn one by
     * one, can be taller than the lane.
     */
    private int[] laneTops() {
        int[] tops = new int[lanes.size() + 1];
        tops[0] = HEAD;
        for (int i = 0; i < lanes.size(); i++) {
            String lane = lanes.get(i);
            int maxNodesInWave = roll.waves().stream()
                    .mapToInt(wave -> stepsInLane(wave, lane).size())
                    .max()
                    .orElse(1);
            int boxes = maxNodesInWave > MAX_BOXES ? 1 : Math.max(1, maxNodesInWave);
            tops[i + 1] = tops[i] + boxes * (BOX_HEIGHT + GAP) + GAP;
        }
        return tops;
    }

    private static List<NodeStep> stepsInLane(Wave wave, String lane) {
        return wave.steps().stream().filter(step -> lane(step).equals(lane)).toList();
    }

    private List<DomContent> boxes(Wave wave, int x, int[] tops) {
        List<DomContent> boxes = new ArrayList<>();
        for (int i = 0; i < lanes.size(); i++) {
            List<NodeStep> here = stepsInLane(wave, lanes.get(i));
            if (here.size() > MAX_BOXES) {
                boxes.add(box(wave, x, tops[i], here.size() + "×", wave.describe()));
                continue;
            }
            int y = tops[i];
            for (NodeStep step : here) {
                String words = "node " + step.nodeId() + ", "
                        + step.role().name().toLowerCase(Locale.ROOT) + ", "
                        + step.from().describe();
                boxes.add(box(wave, x, y, String.valueOf(step.nodeId()), words));
                y += BOX_HEIGHT + GAP;
            }
        }
        return boxes;
    }

    private static DomContent box(Wave wave, int x, int y, String name, String hint) {
        ContainerTag<?> rect = tag("rect")
                .attr("class", wave.kind() == Wave.Kind.CANARY ? "canary" : "node")
                .attr("x", String.valueOf(x))
                .attr("y", String.valueOf(y))
                .attr("rx", "4")
                .attr("width", String.valueOf(BOX))
                .attr("height", String.valueOf(BOX_HEIGHT))
                .with(Svg.hint(hint));
        return tag("g").with(rect, Svg.text("in", x + BOX / 2.0, y + 15, name));
    }
}
