// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import static j2html.TagCreator.b;
import static j2html.TagCreator.details;
import static j2html.TagCreator.div;
import static j2html.TagCreator.each;
import static j2html.TagCreator.footer;
import static j2html.TagCreator.h1;
import static j2html.TagCreator.h2;
import static j2html.TagCreator.header;
import static j2html.TagCreator.i;
import static j2html.TagCreator.iffElse;
import static j2html.TagCreator.li;
import static j2html.TagCreator.p;
import static j2html.TagCreator.rawHtml;
import static j2html.TagCreator.section;
import static j2html.TagCreator.span;
import static j2html.TagCreator.summary;
import static j2html.TagCreator.ul;

import io.quorate.internal.text.HtmlPage;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.ReassignmentPlan;
import j2html.tags.DomContent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renders a plan, and its run if there is one, as an HTML page with a summary, charts and tables. Used by {@link ReassignmentReport}. */
final class PlanPage {
    private static final int MOST_OPEN_ROWS = 24;
    private static final int MOST_SIDE_BY_SIDE = 8;
    private static final int MOST_MOVES = 200;

    private final PlanFigures figures;
    private final ReassignmentPlan plan;
    private final @Nullable RunFigures run;

    PlanPage(PlanFigures figures, @Nullable RunFigures run) {
        this.figures = figures;
        this.plan = figures.plan();
        this.run = run;
    }

    String write() {
        List<DomContent> parts = new ArrayList<>();
        if (run == null) {
            parts.add(top());
        } else {
            parts.addAll(RunParts.of(figures, run));
        }
        if (plan.problems().isEmpty()) {
            parts.add(tiles());
        } else {
            parts.add(list(
                    "Problems",
                    "bad",
                    plan.problems().stream().map(problem -> problem.describe()).toList()));
        }
        if (!plan.warnings().isEmpty()) {
            parts.add(list(
                    "Warnings",
                    "warn",
                    plan.warnings().stream().map(warning -> warning.text()).toList()));
        }
        List<String> elections = PlanSummary.elections(plan);
        if (run == null && !elections.isEmpty()) {
            parts.add(section(h2("Elections"), ul(each(elections, line -> li(line))))
                    .withClass("card"));
        }
        List<String> advice = plan.copyAdvice();
        if (run == null && !advice.isEmpty()) {
            parts.add(section(h2("Copying"), ul(each(advice, line -> li(line)))).withClass("card"));
        }
        if (figures.rows().size() > MOST_SIDE_BY_SIDE) {
            parts.addAll(charts());
        } else {
            parts.add(div(charts().toArray(DomContent[]::new)).withClass("pair"));
        }
        if (PlanSummary.reassigns(plan) && plan.problems().isEmpty()) {
            parts.add(div(why(), flow()).withClass("pair"));
        }
        if (!figures.rows().isEmpty()) {
            parts.add(brokers());
        }
        if (PlanSummary.reassigns(plan)) {
            parts.add(moves());
        }
        parts.add(footer("Quorate. This page is self-contained. Sizes are per replica, where known."));
        return HtmlPage.render(
                (run == null ? "Reassignment plan" : "Reassignment") + cluster(plan), Style.SHEET, parts);
    }

    static String cluster(ReassignmentPlan plan) {
        return plan.clusterId().isEmpty() ? "" : " of cluster " + plan.clusterId();
    }

    private DomContent top() {
        String tone = !plan.problems().isEmpty() ? "bad" : Optimum.of(plan).fallsShort() ? "warn" : "good";
        return header(
                p("Reassignment plan" + cluster(plan) + " · " + PlanSummary.goal(plan)),
                h1(PlanSummary.work(figures)),
                span(PlanSummary.optimality(figures)).withClasses("badge", tone));
    }

    private DomContent tiles() {
        MovementBound bound = plan.bound();
        List<DomContent> tiles = new ArrayList<>();
        tiles.add(tile(Numbers.count(bound.moves()), "replicas to copy"));
        Optimum optimum = Optimum.of(plan);
        tiles.add(tile(
                optimum.words(optimum.least()),
                optimum.isReached() ? "is the minimum" : "is a lower bound, gap " + optimum.words(optimum.gap())));
        if (figures.sizesKnown()) {
            tiles.add(tile(
                    Text.bytes(bound.bytes()),
                    bound.bytesLowerBound() > 0
                            ? "to copy, at least " + Text.bytes(bound.bytesLowerBound())
                            : "to copy"));
        }
        tiles.add(tile(
                Numbers.count(plan.moves().size()),
                "of " + Numbers.count(plan.before().partitionCount()) + " partitions"));
        tiles.add(tile(Numbers.count(figures.leadersChanged()), "preferred leaders change"));
        DomContent[] loads = figures.measures().stream()
                .filter(measure -> measure != Measure.LEADERS)
                .map(this::spread)
                .toArray(DomContent[]::new);
        return div(
                div(tiles.toArray(DomContent[]::new)).withClass("tiles"),
                div(loads).withClass("tiles"));
    }

    private DomContent spread(Measure measure) {
        return tile(range(measure, false), measure.label + " per broker, was " + range(measure, true));
    }

    private String range(Measure measure, boolean before) {
        Spread spread = Spread.of(figures, measure, before);
        String least = measure.format(spread.least());
        String most = measure.format(spread.most());
        return least.equals(most) ? least : least + " – " + most;
    }

    static DomContent tile(String figure, String words) {
        return div(b(figure), span(words)).withClass("tile");
    }

    static DomContent list(String name, String tone, List<String> lines) {
        return section(h2(name).withClasses("badge", tone), ul(each(lines, line -> li(line))))
                .withClass("card");
    }

    private List<DomContent> charts() {
        return figures.rows().isEmpty()
                ? List.of()
                : figures.measures().stream().map(this::chart).toList();
    }

    private DomContent chart(Measure measure) {
        String name = measure.title + " per broker" + (measure.isRate() ? " per second, including replication" : "");
        DomContent legend = p(
                span().withClasses("key", "b"),
                span("before"),
                span().withClasses("key", "a"),
                span("after"),
                span().withClasses("key", "m"),
                span("mean of the remaining brokers"));
        return section(h2(name), legend, new BrokerChart(figures, name, measure).draw())
                .withClass("card");
    }

    private DomContent why() {
        int most = figures.reasons().values().stream().max(Integer::compare).orElse(1);
        List<DomContent> lines = new ArrayList<>();
        figures.reasons().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(entry -> {
                    String width = String.format(Locale.ROOT, "width:%.1f%%", 100.0 * entry.getValue() / most);
                    lines.add(b(Numbers.count(entry.getValue())));
                    lines.add(div(span(MoveReasonText.words(entry.getKey())), i().attr("style", width)));
                });
        return section(
                        h2("Why partitions change"),
                        p("Each partition is counted once, under the first reason that applies."),
                        div(lines.toArray(DomContent[]::new)).withClass("why"),
                        p(rawHtml("<br>"), span("Proof of the bound. "), span(PlanSummary.proof(plan.bound()))))
                .withClass("card");
    }

    private DomContent flow() {
        Flow flow = figures.flow();
        String units = flow.ofRacks() ? "from rack to rack" : "from broker to broker";
        boolean drawn = !flow.names().isEmpty() && plan.bound().moves() > 0;
        return section(
                        h2("Copies " + units),
                        iffElse(
                                drawn,
                                p(
                                        "From the broker that loses a replica (for an added replica, the preferred leader) to the broker"
                                                + " that receives it."),
                                p(flow.names().isEmpty() ? "Too many racks to draw." : "No data is copied.")),
                        iffElse(drawn, drawn ? new FlowChart(flow, figures.sizesKnown()).draw() : span(), span()))
                .withClass("card");
    }

    private DomContent brokers() {
        var table = details(
                        summary("Brokers: " + Numbers.count(figures.rows().size())),
                        div(Tables.brokers(figures)).withClass("scroll"))
                .withClass("card");
        return figures.rows().size() <= MOST_OPEN_ROWS ? table.attr("open") : table;
    }

    private DomContent moves() {
        int shown = Math.min(MOST_MOVES, plan.moves().size());
        String name = shown == plan.moves().size()
                ? "Partitions: " + Numbers.count(shown)
                : "Partitions: the first " + shown + " of "
                        + Numbers.count(plan.moves().size());
        return details(summary(name), div(Tables.moves(plan, shown)).withClass("scroll"))
                .withClass("card");
    }
}
