// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static j2html.TagCreator.body;
import static j2html.TagCreator.document;
import static j2html.TagCreator.head;
import static j2html.TagCreator.html;
import static j2html.TagCreator.main;
import static j2html.TagCreator.meta;
import static j2html.TagCreator.rawHtml;
import static j2html.TagCreator.style;
import static j2html.TagCreator.title;

import j2html.tags.DomContent;
import java.util.List;

/** The frame and the base style of reports, for light and dark screens and for print. */
public final class HtmlPage {
    private static final String SHEET = """
            :root{--page:#f6f7f9;--card:#fff;--ink:#1c2530;--soft:#647182;--rule:#e3e7ec;
            --good:#1d7a4c;--good-soft:#e2f3ea;--warn:#8a5a00;--warn-soft:#fdf1d8;--bad:#a3263a;--bad-soft:#fde7ea}
            @media (prefers-color-scheme:dark){:root{--page:#12161b;--card:#1a2027;--ink:#e4e9ef;--soft:#97a4b2;--rule:#2b333c;
            --good:#6fd3a0;--good-soft:#173326;--warn:#f0c36a;--warn-soft:#352a12;--bad:#ff97a6;--bad-soft:#3a1a20}}
            *{box-sizing:border-box}
            body{margin:0;background:var(--page);color:var(--ink);font:15px/1.5 system-ui,-apple-system,"Segoe UI",sans-serif}
            main{max-width:1220px;margin:0 auto;padding:36px 28px 64px}
            header p{margin:0;color:var(--soft)}
            h1{font-size:34px;line-height:1.2;margin:4px 0 14px;letter-spacing:-.02em}
            h2{font-size:17px;margin:0 0 2px}
            .good{background:var(--good-soft);color:var(--good)}.warn{background:var(--warn-soft);color:var(--warn)}
            .bad{background:var(--bad-soft);color:var(--bad)}
            .tile,.card{background:var(--card);border:1px solid var(--rule);border-radius:12px}
            .tile span{color:var(--soft);font-size:13px}
            .card{padding:20px 22px;margin:14px 0}.card>p{margin:0 0 10px;color:var(--soft);font-size:13.5px}
            footer{color:var(--soft);font-size:12.5px;margin-top:28px}
            @media print{body{background:#fff}.card,.tile{break-inside:avoid}main{padding:0}}
            """;

    private HtmlPage() {}

    /** A self-contained HTML document. The rules of {@code sheet} follow the base style. */
    public static String render(String title, String sheet, List<DomContent> parts) {
        return document(html(
                        head(
                                meta().withCharset("utf-8"),
                                meta().withName("viewport").withContent("width=device-width,initial-scale=1"),
                                title(title),
                                style(rawHtml(SHEET + sheet))),
                        body(main(parts.toArray(DomContent[]::new))))
                .attr("lang", "en"));
    }
}
