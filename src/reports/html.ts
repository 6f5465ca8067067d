/** Converts a report to one HTML file that works offline and prints well. */
import { Marked, Renderer } from "marked";
import { escapeText } from "../base/index.ts";
import type { Report } from "./document.ts";

/** A second defense: even injected markup could neither run a script nor load anything. */
const POLICY =
  "default-src 'none'; img-src data:; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

const STYLES = `
:root{color-scheme:light dark;--paper:#fcfbf8;--ink:#1d1c19;--rule:#d8d4c9;--sunk:#f1eee6;--link:#00609a}
@media screen and (prefers-color-scheme:dark){:root{--paper:#141416;--ink:#eceae4;--rule:#3a3a3e;--sunk:#202023;--link:#6db8ee}}
body{max-width:50rem;margin:0 auto;padding:2rem 1rem;background:var(--paper);color:var(--ink);font:1rem/1.6 Georgia,serif;overflow-wrap:break-word}
h1,h2,h3,h4,table{font-family:system-ui,sans-serif;line-height:1.3}
h1{font-size:1.7rem}h2{margin-top:2.2rem;font-size:1.3rem}h3{margin-top:1.6rem;font-size:1.05rem}
a{color:var(--link)}
img{max-width:100%;height:auto;border:1px solid var(--rule)}
code{font:.85em ui-monospace,monospace;overflow-wrap:anywhere}
pre{padding:.5rem .75rem;background:var(--sunk);white-space:pre-wrap}
.wide{overflow-x:auto;margin:1rem 0}
table{width:100%;border-collapse:collapse;font-size:.875rem}
th,td{padding:.3rem .75rem .3rem 0;border-bottom:1px solid var(--rule);text-align:left;vertical-align:baseline}
@page{margin:18mm}
@media print{
:root{color-scheme:light;--paper:#fff}
body{max-width:none;padding:0;font-size:10.5pt}table{font-size:8.5pt}
a{color:inherit;text-decoration:none}
.wide{overflow:visible}.wide>div{min-width:0!important}img{max-height:220mm}
h1,h2,h3,h4,.wide:has(img),p:has(img){break-after:avoid}img,pre,tr{break-inside:avoid}
}`;

/** A figure as a data URL. An SVG image cannot run scripts. */
export interface Picture {
  readonly url: string;
  readonly title: string;
  /** The width in pixels below which its text is too small to read. */
  readonly legibleWidth: number;
}

/** Returns the figures by their paths in the Markdown, and the diagrams by their Mermaid source. */
export function picturesOf({ figures, diagrams }: Report): {
  readonly images: ReadonlyMap<string, string>;
  readonly diagrams: ReadonlyMap<string, Picture>;
} {
  const urlOf = (svg: string): string => `data:image/svg+xml,${encodeURIComponent(svg)}`;
  const legibleWidthOf = (svg: string): number => Math.round(0.7 * Number(/ width="(\d+)"/.exec(svg)![1]));
  return {
    images: new Map(figures.map(({ path, svg }) => [path, urlOf(svg)])),
    diagrams: new Map(
      diagrams.map(({ mermaid, title, svg }) => [
        mermaid,
        { url: urlOf(svg), title, legibleWidth: legibleWidthOf(svg) },
      ]),
    ),
  };
}

/**
 * Returns a complete HTML document with the figures embedded. HTML in the Markdown becomes text, only the report's own
 * images are shown, and links are limited to HTTP(S) and file URLs.
 */
export function toHtml(report: Report): string {
  const { images, diagrams } = picturesOf(report);
  const imageOf = (url: string, title: string): string =>
    `<img src="${escapeText(url)}" alt="${escapeText(title)}">`;
  const converter = new Marked({
    tokenizer: {
      html: () => undefined,
      tag: () => undefined,
      autolink: () => undefined,
      url: () => undefined,
    },
    renderer: {
      link({ href, tokens }) {
        const content = this.parser.parseInline(tokens);
        return /^(https?|file):\/\//.test(href) ? `<a href="${escapeText(href)}">${content}</a>` : content;
      },
      image: ({ href, text, raw }) => (images.has(href) ? imageOf(images.get(href)!, text) : escapeText(raw)),
      code({ text }) {
        const picture = diagrams.get(text);
        return picture === undefined
          ? `<pre><code>${escapeText(text)}</code></pre>\n`
          : `<div class="wide" tabindex="0"><div style="min-width:${picture.legibleWidth}px">${imageOf(picture.url, picture.title)}</div></div>\n`;
      },
      table(token) {
        return `<div class="wide" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`;
      },
    },
  });
  return [
    "<!doctype html>",
    '<html lang="en">',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${POLICY}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${escapeText(report.title)}</title>`,
    `<style>${STYLES}\n</style>`,
    `<main>\n${converter.parse(report.markdown, { async: false })}</main>`,
    "</html>\n",
  ].join("\n");
}
