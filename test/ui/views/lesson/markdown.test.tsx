import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { Markdown } from "../../../../src/ui/views/lesson/markdown.tsx";

const rendered = (text: string): string => renderToStaticMarkup(createElement(Markdown, { text }));

test("renders Markdown as HTML elements", () => {
  expect(rendered("# Title\n\nA *b* **c** `d < e`.\n\n- one\n- two")).toBe(
    '<div class="prose"><h2>Title</h2><p>A <em>b</em> <strong>c</strong> <code>d &lt; e</code>.</p><ul><li>one</li><li>two</li></ul></div>',
  );
});

test("does not render raw HTML, scripts or unsafe URLs", () => {
  const html = rendered(
    "<script>alert(1)</script>\n\n<img src=x onerror=alert(1)> [a](javascript:alert(1)) ![i](data:x)",
  );
  expect(html).not.toMatch(/<script|<img|href/);
  expect(rendered("[paper](https://raft.github.io/raft.pdf)")).toContain(
    'href="https://raft.github.io/raft.pdf"',
  );
});

test("replaces only the inline code that the caller recognizes", () => {
  const codeToTry = (code: string): string | undefined => (code === "local" ? "[local]" : undefined);
  const html = renderToStaticMarkup(createElement(Markdown, { text: "Set `reads` to `local`.", codeToTry }));
  expect(html).toContain("Set <code>reads</code> to [local].");
  expect(rendered("A `local` read.")).toContain("<code>local</code>");
});

test("does not put the button of a glossary term inside a link", () => {
  const html = rendered("[a quorum](#/learn/replication) and a quorum");
  expect(html).toContain('<a href="#/learn/replication">a quorum</a> and a <button');
});

test("keeps punctuation with the button before it, and a unit with its number", () => {
  expect(rendered("A **quorum**, or a quorum.")).toMatch(
    /A <span class="punctuated"><strong><button[^>]*>quorum<\/button><\/strong>,<\/span> or a quorum\.<\/p>/,
  );
  expect(rendered("It takes 25 s.")).toContain("25\u00A0s.");
});
