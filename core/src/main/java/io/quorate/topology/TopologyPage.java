// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static j2html.TagCreator.each;
import static j2html.TagCreator.h1;
import static j2html.TagCreator.h2;
import static j2html.TagCreator.li;
import static j2html.TagCreator.p;
import static j2html.TagCreator.table;
import static j2html.TagCreator.tag;
import static j2html.TagCreator.td;
import static j2html.TagCreator.th;
import static j2html.TagCreator.tr;
import static j2html.TagCreator.ul;

import io.quorate.internal.text.HtmlPage;
import io.quorate.internal.text.Svg;
import j2html.tags.ContainerTag;
import java.util.List;
import java.util.Map;

/**
 * Renders a topology as an HTML page, for {@link ClusterTopology#html}: a diagram of the nodes by rack, the failure tolerance and the
 * findings.
 */
final class TopologyPage {
    private static final int RACK_WIDTH = 230;
    private static final int SPACING = 18;
    private static final int NODE_HEIGHT = 58;
    private static final int RACK_HEADER_HEIGHT = 38;
    private static final String STYLE_SHEET = """
            :root{--rule:#d5dbe2;--broker:#1f6fb2;--voter:#d08a18}
            @media (prefers-color-scheme:dark){:root{--rule:#38424d;--broker:#5aa9e6;--voter:#e8b04a}}
            h2{margin:28px 0 6px}.soft{color:var(--soft);margin:4px 0 20px}svg{width:100%;height:auto;font-family:inherit}svg text{fill:var(--ink)}
            .rack{fill:var(--card);stroke:var(--rule)}.node{fill:none;stroke:var(--rule);stroke-width:1.5}
            .broker{fill:var(--broker)}.controller{fill:var(--voter)}.name{font-weight:600;font-size:14px}
            svg .small{font-size:12px;fill:var(--soft)}
            table{border-collapse:collapse;font-size:14px}td,th{text-align:left;padding:5px 14px 5px 0;border-bottom:1px solid var(--rule)}
            .no{color:var(--bad);font-weight:600}
            """;

    private final ClusterTopology topology;

    TopologyPage(ClusterTopology topology) {
        this.topology = topology;
    }

    String render() {
        List<TopologyFinding> findings = topology.check();
        String title = "Topology of " + topology.name();
        return HtmlPage.render(
                title,
                STYLE_SHEET,
                List.of(
                        h1(title),
                        p(TopologyText.summary(topology)).withClass("soft"),
                        rackDiagram(),
                        h2("Failure tolerance"),
                        p(topology.failureTolerance().describe()),
                        toleranceTable(),
                        h2("Findings"),
                        findings.isEmpty() ? p("None.") : ul(each(findings, finding -> li(finding.describe())))));
    }

    private ContainerTag<?> rackDiagram() {
        Map<String, List<TopologyNode>> racks = TopologyText.nodesByRack(topology);
        int maxNodesPerRack = racks.values().stream().mapToInt(List::size).max().orElse(0);
        int height = RACK_HEADER_HEIGHT + maxNodesPerRack * NODE_HEIGHT + SPACING;
        ContainerTag<?> svg =
                Svg.picture(racks.size() * (RACK_WIDTH + SPACING), height, "Nodes by rack, with their roles");
        int x = 0;
        for (Map.Entry<String, List<TopologyNode>> rack : racks.entrySet()) {
            svg.with(rect("rack", x + 1, 1, RACK_WIDTH, height - 2));
            svg.with(Svg.text("name", x + 14, 25, rack.getKey()));
            int y = RACK_HEADER_HEIGHT;
            for (TopologyNode node : rack.getValue()) {
                svg.with(nodeBox(node, x + 12, y));
                y += NODE_HEIGHT;
            }
            x += RACK_WIDTH + SPACING;
        }
        return svg;
    }

    private static ContainerTag<?> nodeBox(TopologyNode node, int x, int y) {
        ContainerTag<?> group = tag("g");
        group.with(rect("node", x, y, RACK_WIDTH - 24, NODE_HEIGHT - 8));
        int stripeTop = y;
        int stripeHeight = (NODE_HEIGHT - 8) / node.roles().size();
        for (ProcessRole role : node.roles()) {
            group.with(rect(role.configValue(), x, stripeTop, 7, stripeHeight));
            stripeTop += stripeHeight;
        }
        group.with(Svg.text("name", x + 18, y + 21, node.nodeId() + "  " + TopologyText.roles(node)));
        group.with(Svg.text("small", x + 18, y + 39, node.host()));
        return group;
    }

    private ContainerTag<?> toleranceTable() {
        ContainerTag<?> rows = table(tr(th("lost"), th("writes"), th("acknowledged data"), th("quorum")));
        FailureTolerance tolerance = topology.failureTolerance();
        tolerance
                .rows()
                .forEach((losses, outcome) -> rows.with(tr(
                        td(losses.describe()),
                        cell(outcome.writes() == Outcome.Writes.ACCEPTED, tolerance.describeWrites(losses)),
                        cell(
                                outcome.data() != DataSafety.ON_LOST_NODES,
                                outcome.data().describe()),
                        cell(outcome.quorumKept(), tolerance.describeQuorum(losses)))));
        return rows;
    }

    private static ContainerTag<?> cell(boolean isTolerated, String text) {
        return isTolerated ? td(text) : td(text).withClass("no");
    }

    private static ContainerTag<?> rect(String style, int x, int y, int width, int height) {
        return Svg.rect(style, x, y, width, height).attr("rx", 5);
    }
}
