// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import io.quorate.internal.text.HtmlPage;
import io.quorate.upgrade.plan.UpgradePlan;
import j2html.tags.DomContent;
import java.util.List;

/** The style rules that this module adds to those of {@code HtmlPage}. */
final class Style {
    static final String SHEET = """
            :root{--node:#1f6fb2}@media (prefers-color-scheme:dark){:root{--node:#5aa9e6}}
            .badge{display:inline-block;padding:2px 10px;border-radius:8px;font-weight:600;font-size:13px}
            h1+.badge{padding:6px 12px;font-size:15px}
            .tiles{display:grid;grid-template-columns:repeat(auto-fit,minmax(150px,1fr));gap:12px;margin:24px 0}
            .tile{padding:14px 16px}.tile b{display:block;font-size:22px;line-height:1.25}
            .scroll{overflow-x:auto}svg{display:block;font-family:inherit}
            svg text{fill:var(--ink);font-size:12px}svg .soft{fill:var(--soft)}
            svg .node{fill:var(--node)}svg .canary{fill:var(--warn)}svg .stopping{fill:var(--bad)}svg .in{fill:#fff;text-anchor:middle}
            svg .rule{stroke:var(--rule)}svg .stop{stroke:var(--bad);stroke-width:2;stroke-dasharray:5 4}
            svg .end{fill:var(--bad);font-weight:600}
            table{border-collapse:collapse;width:100%;font-size:13.5px}
            th,td{padding:6px 10px;text-align:left;vertical-align:top;border-bottom:1px solid var(--rule)}
            th{color:var(--soft);font-weight:600}
            ul{margin:6px 0;padding-left:20px}pre{white-space:pre-wrap;margin:0;font:13px/1.5 ui-monospace,monospace}
            """;

    private Style() {}

    static String heading(UpgradePlan plan) {
        return plan.request().target().map(to -> "Upgrade to " + to).orElse("Rolling restart");
    }

    /** A self-contained HTML document. */
    static String page(UpgradePlan plan, List<DomContent> parts) {
        return HtmlPage.render(heading(plan), SHEET, parts);
    }
}
