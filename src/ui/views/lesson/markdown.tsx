import { marked, type MarkedToken, type Token, type Tokens } from "marked";
import { createElement, Fragment, isValidElement, type ReactNode } from "react";
import { gallery } from "virtual:gallery";
import type { Picture } from "../../../reports/index.ts";
import { keepUnits } from "../../shared/format/time.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { findTerms, termNamed } from "../glossary/find-terms.ts";
import { GlossaryTerm } from "../glossary/glossary-term.tsx";
import type { Term } from "../glossary/terms.ts";

interface Props {
  readonly text: string;
  /** Whether glossary terms open their definitions. Default: true. */
  readonly hasGlossary?: boolean;
  /** Renders inline code as a button that runs the scenario with that value, or returns undefined for other code. */
  readonly codeToTry?: ((code: string) => ReactNode) | undefined;
  /** Renders `[label](claim: "quote")`. Without it, only the label is shown. */
  readonly claimToTry?: (quote: string, label: ReactNode) => ReactNode;
  /** Renders the list item with this source text, or returns undefined for a plain item. */
  readonly listItem?: (text: string, content: ReactNode) => ReactNode;
  /** The URLs of the images, by their paths in the text. Any other image is shown as text. */
  readonly images?: ReadonlyMap<string, string>;
  /** The pictures that replace code blocks, by their text. With them, wide pictures and tables scroll on their own. */
  readonly diagrams?: ReadonlyMap<string, Picture>;
  /** The `target` of all links. */
  readonly linkTarget?: string;
}

interface Context extends Props {
  /** Each glossary term is explained only at its first occurrence. */
  readonly explained: Set<Term>;
}

/**
 * Renders Markdown as React elements, one per token, so a lesson cannot inject markup or scripts. Raw HTML is shown as
 * text, and links are limited to HTTP(S) URLs and fragments.
 */
export function Markdown(props: Props): ReactNode {
  return (
    <div className="prose">{renderAll(marked.lexer(props.text), { ...props, explained: new Set() })}</div>
  );
}

/** Renders the sections of one document. */
export function renderMarkdownSections(texts: readonly string[]): ReactNode[] {
  const context = { text: texts.join("\n"), explained: new Set<Term>() };
  return texts.map((text) => renderAll(marked.lexer(text), context));
}

/** Passing the children as separate arguments avoids the need for keys. */
function renderAll(tokens: readonly Token[], context: Context, tag?: string): ReactNode {
  return createElement(
    tag ?? Fragment,
    null,
    ...attachPunctuation(tokens.flatMap<ReactNode>((token) => render(token as MarkedToken, context))),
  );
}

/** Keeps punctuation on the line of the button before it. Browsers allow a line break after every button. */
function attachPunctuation(nodes: ReactNode[]): ReactNode[] {
  for (const [index, node] of nodes.entries()) {
    const next = nodes[index + 1];
    const marks = typeof next === "string" && /^([.,:;!?)]+)(.*)/s.exec(next);
    if (!marks || !isButton(node)) continue;
    nodes[index] = createElement("span", { className: "punctuated" }, node, marks[1]);
    nodes[index + 1] = marks[2];
  }
  return nodes;
}

/** Returns whether a node is a button, possibly emphasized. All components within a text are buttons. */
function isButton(node: ReactNode): boolean {
  return (
    isValidElement<{ children?: ReactNode }>(node) &&
    (typeof node.type === "function" || isButton(node.props.children))
  );
}

function render(token: MarkedToken, context: Context): ReactNode {
  switch (token.type) {
    case "heading":
      // The page title is the h1, so lesson headings start at h2.
      return renderAll(token.tokens, context, token.depth <= 2 ? "h2" : token.depth === 3 ? "h3" : "h4");
    case "paragraph": {
      const content = renderAll(token.tokens, context, "p");
      return context.diagrams && token.tokens[0]?.type === "image" ? scrollable(content) : content;
    }
    case "list":
      return renderAll(token.items, context, token.ordered ? "ol" : "ul");
    case "list_item": {
      const content = renderAll(token.tokens, context);
      return context.listItem?.(token.text, content) ?? <li>{content}</li>;
    }
    case "blockquote":
    case "strong":
      return renderAll(token.tokens, context, token.type);
    case "em": {
      // The emphasized title of another lesson links to it.
      const name = gallery.find(({ title }) => title === token.text)?.name;
      if (name === undefined) return renderAll(token.tokens, context, "em");
      return renderLink(runHash({ name, workspace: "lesson" }), token.tokens, context, "em");
    }
    case "link":
      if (token.href === "claim:" && token.title && context.claimToTry)
        return context.claimToTry(token.title, renderLink("", token.tokens, context));
      return renderLink(token.href, token.tokens, context);
    case "image": {
      const url = context.images?.get(token.href);
      return url === undefined ? token.raw : <img src={url} alt={token.text} />;
    }
    case "escape":
      return token.text;
    case "code": {
      const picture = context.diagrams?.get(token.text);
      if (picture === undefined) return createElement("pre", null, <code>{token.text}</code>);
      return scrollable(
        <img src={picture.url} alt={picture.title} style={{ minWidth: picture.legibleWidth }} />,
      );
    }
    case "codespan":
      return context.codeToTry?.(token.text) ?? renderCode(token.text);
    case "table":
      return context.diagrams ? scrollable(renderTable(token, context)) : renderTable(token, context);
    case "hr":
    case "br":
      return createElement(token.type);
    case "space":
    case "def":
      return null;
    case "text":
      return token.tokens === undefined ? renderText(token.text, context) : renderAll(token.tokens, context);
    default:
      return token.raw;
  }
}

function scrollable(content: ReactNode): ReactNode {
  return createElement("div", { className: "wide", tabIndex: 0 }, content);
}

function renderLink(href: string, tokens: readonly Token[], context: Context, tag?: string): ReactNode {
  // A link cannot contain the button of a glossary term.
  const content = renderAll(tokens, { ...context, hasGlossary: false }, tag);
  return /^(https?:\/\/|#)/.test(href) ? (
    <a href={href} target={context.linkTarget}>
      {content}
    </a>
  ) : (
    content
  );
}

function renderTable({ header, rows }: Tokens.Table, context: Context): ReactNode {
  const row = (cells: readonly Tokens.TableCell[]): ReactNode =>
    createElement(
      "tr",
      null,
      ...cells.map((cell) => renderAll(cell.tokens, context, cell.header ? "th" : "td")),
    );
  return createElement(
    "table",
    null,
    <thead>{row(header)}</thead>,
    createElement("tbody", null, ...rows.map(row)),
  );
}

/** Invariant names link to the glossary. */
function renderCode(text: string): ReactNode {
  const term = text.includes("/") ? termNamed(text) : undefined;
  const element = <code>{text}</code>;
  return term === undefined ? element : <GlossaryTerm term={term}>{element}</GlossaryTerm>;
}

const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', "#39": "'", amp: "&" };

function renderText(source: string, { hasGlossary, explained, text: whole }: Context): ReactNode {
  const text = source.replace(/&(lt|gt|quot|#39|amp);/g, (_, name: string) => ENTITIES[name]!);
  return (hasGlossary === false ? [text] : findTerms(text, explained, whole)).map((piece) =>
    typeof piece === "string"
      ? keepUnits(piece)
      : createElement(GlossaryTerm, { term: piece.term }, piece.text),
  );
}
