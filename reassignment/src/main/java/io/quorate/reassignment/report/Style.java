// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

/** The style rules that this module adds to those of {@code HtmlPage}. */
final class Style {
    static final String SHEET = """
            :root{--before:#b9c3cf;--after:#1f6fb2;--after-fill:rgba(31,111,178,.30);--mean:#d08a18}
            @media (prefers-color-scheme:dark){:root{--before:#4c5866;--after:#5aa9e6;--after-fill:rgba(90,169,230,.30);--mean:#e8b04a}}
            .badge{display:inline-block;padding:6px 12px;border-radius:8px;font-weight:600}
            .tiles{display:grid;grid-template-columns:repeat(auto-fit,minmax(142px,1fr));gap:12px;margin:24px 0}
            .tile{padding:14px 16px}.tile b{display:block;font-size:22px;line-height:1.25;letter-spacing:-.01em}
            .pair{display:grid;grid-template-columns:repeat(auto-fit,minmax(430px,1fr));gap:14px}.pair .card{margin:0}
            .pair{margin:14px 0}
            ul{margin:6px 0;padding-left:20px}li{margin:4px 0}
            svg{display:block;width:100%;height:auto;font-family:inherit}
            svg text{fill:var(--ink)}.tick{font-size:11.5px}svg .tick{fill:var(--soft)}svg .off{fill:var(--bad)}
            .rack{font-size:12.5px;font-weight:600}.end{text-anchor:end}.mid{text-anchor:middle}
            .grid{stroke:var(--rule)}.axis{stroke:var(--soft)}.before{fill:var(--before)}.after{fill:var(--after)}
            .outline{fill:var(--after-fill);stroke:var(--after);stroke-width:1.4}
            .mean{stroke:var(--mean);stroke-width:1.4;stroke-dasharray:6 4}
            .phase{fill:var(--rule)}
            .flow{fill:var(--after)}.none{fill:var(--rule);fill-opacity:.45}.cell{font-size:12px}svg .strong{fill:#fff}
            .key{display:inline-block;width:11px;height:11px;border-radius:3px;margin:0 5px 0 14px;vertical-align:-1px}
            .key:first-child{margin-left:0}.key.b{background:var(--before)}.key.a{background:var(--after)}
            .key.m{background:var(--mean);height:3px;vertical-align:4px}
            .why{display:grid;grid-template-columns:auto 1fr;gap:7px 14px;align-items:center;margin-top:8px}
            .why b{text-align:right;font-variant-numeric:tabular-nums}
            .why i{display:block;height:5px;border-radius:3px;background:var(--after);margin-top:3px}
            details{margin:14px 0}summary{cursor:pointer;font-weight:600;padding:4px 0}
            .scroll{overflow-x:auto}table{border-collapse:collapse;width:100%;font-size:13.5px;font-variant-numeric:tabular-nums}
            th,td{padding:5px 10px;text-align:right;border-bottom:1px solid var(--rule);white-space:nowrap}
            th{color:var(--soft);font-weight:600;position:sticky;top:0;background:var(--card)}
            .l{text-align:left}td.up{color:var(--after)}td.down{color:var(--soft)}
            """;

    private Style() {}
}
