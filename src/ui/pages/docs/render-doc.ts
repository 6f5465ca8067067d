import { Marked, Renderer } from "marked";
import { images } from "virtual:docs";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { slugOf } from "../../shared/format/slug.ts";
import { docHash } from "../../shared/navigation/route.ts";

export interface RenderedDoc {
  readonly html: string;
  /** The second-level headings, for the table of contents. */
  readonly sections: readonly { readonly anchor: string; readonly title: string }[];
}

/**
 * Converts a page of `docs/` to HTML whose links lead to the app's own pages. The Markdown comes from the build and is
 * trusted. Headings have a `data-anchor` instead of an ID, which could collide with the app's IDs.
 */
export function renderDoc(name: string, markdown: string): RenderedDoc {
  const sections: RenderedDoc["sections"][number][] = [];
  const counts = new Map<string, number>();
  const html = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const title = this.parser.parseInline(tokens, this.parser.textRenderer);
        const slug = slugOf(title);
        const count = counts.get(slug) ?? 0;
        counts.set(slug, count + 1);
        const anchor = count === 0 ? slug : `${slug}-${count}`;
        if (depth === 2) sections.push({ anchor, title });
        return `<h${depth} data-anchor="${anchor}" tabindex="-1">${this.parser.parseInline(tokens)}</h${depth}>`;
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        const target = resolveLink(name, href);
        return target === undefined
          ? `${text} (<code>${href.replace(/^\.\.\/|#.*/g, "")}</code> in the repository)`
          : `<a href="${target}">${text}</a>`;
      },
      image(token) {
        return Renderer.prototype.image.call(this, { ...token, href: images[token.href] ?? token.href });
      },
      // Wide blocks scroll, so they must be reachable by keyboard.
      code(token) {
        return Renderer.prototype.code.call(this, token).replace("<pre", '<pre tabindex="0"');
      },
      table(token) {
        return `<div class="doc-table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>`;
      },
    },
  }).parse(markdown, { async: false });
  return { html, sections };
}

/** Returns the URL for a link in the page `from`, or undefined if it leads to a file that the app does not have. */
function resolveLink(from: string, href: string): string | undefined {
  if (/^https?:/.test(href)) return href;
  const doc = /^(?:([\w-]+)\.md)?(?:#(.*))?$/.exec(href);
  if (doc !== null) return docHash(doc[1] ?? from, doc[2]);
  const concept = /^\.\.\/concepts\/([\w-]+)\.md$/.exec(href)?.[1];
  if (concept !== undefined) return `#/learn/${concept}`;
  const scenario = findScenario(/^\.\.\/scenarios\/(.+)\.(?:yaml|md)$/.exec(href)?.[1] ?? "");
  return scenario && `#/${scenario.lesson === undefined ? "run" : "lesson"}/${scenario.name}`;
}
