import { marked, type Token, type Tokens } from "marked";
import { findScenarioByTitle } from "../../shared/catalog/scenarios.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { findTerms, termNamed } from "../glossary/find-terms.ts";
import { GlossaryTerm } from "../glossary/glossary-term.tsx";
import type { Term } from "../glossary/terms.ts";
import { createElement, Fragment, type ReactNode } from "react";

interface Props {
  readonly text: string;
  /** Whether glossary terms open their definitions. Default: true. */
  readonly hasGlossary?: boolean;
  /**
   * Custom renderer for inline code, used to turn a suggested value into a button that runs the scenario with that
   * value. If it returns undefined, the code is rendered as usual.
   */
  readonly codeToTry?: ((code: string) => ReactNode) | undefined;
  /** Renders `[label](claim: "quote")`. Without it, only the label is shown. */
  readonly claimToTry?: (quote: string, label: ReactNode) => ReactNode;
}

/**
 * Renders Markdown as React elements, one per token, so a lesson cannot inject markup or scripts. Raw HTML is shown as
 * text, and links are limited to HTTP(S) URLs and fragments.
 */
export function Markdown(props: Props): ReactNode {
  beginDocument(props);
  return <div className="prose">{blocks(marked.lexer(props.text))}</div>;
}

/**
 * Glossary terms already explained in the current text. Module state is safe because each text is rendered
 * synchronously.
 */
let explainedTerms = new Set<Term>();
let lesson = "";
/** A link cannot contain the button of a glossary term. */
let isInLink = false;
let renderTryCode: Props["codeToTry"];
let renderClaim: Props["claimToTry"];
let linksTerms = true;

function beginDocument({ text, codeToTry, claimToTry, hasGlossary = true }: Props): void {
  linksTerms = hasGlossary;
  explainedTerms = new Set();
  lesson = text;
  renderTryCode = codeToTry;
  renderClaim = claimToTry;
}

/** Renders the sections of one document. Each glossary term is explained only at its first occurrence. */
export function renderMarkdownSections(texts: readonly string[]): ReactNode[] {
  beginDocument({ text: texts.join("\n") });
  return texts.map((text) => blocks(marked.lexer(text)));
}

function blocks(tokens: readonly Token[]): ReactNode {
  return toFragment(tokens.map(block));
}

function block(token: Token): ReactNode {
  switch (token.type) {
    case "heading": {
      const { depth, tokens } = token as Tokens.Heading;
      // The page title is the h1, so lesson headings start at h2.
      return depth <= 2 ? <h2>{inline(tokens)}</h2> : <h3>{inline(tokens)}</h3>;
    }
    case "paragraph":
      return <p>{inline((token as Tokens.Paragraph).tokens)}</p>;
    case "list":
      return list(token as Tokens.List);
    case "blockquote":
      return <blockquote>{blocks((token as Tokens.Blockquote).tokens)}</blockquote>;
    case "code":
      return (
        <pre>
          <code>{(token as Tokens.Code).text}</code>
        </pre>
      );
    case "table":
      return table(token as Tokens.Table);
    case "hr":
      return <hr />;
    case "space":
    case "def":
      return null;
    default:
      return inline([token]);
  }
}

function list({ ordered, items }: Tokens.List): ReactNode {
  const children = items.map((item) => createElement("li", null, blocks(item.tokens)));
  return createElement(ordered ? "ol" : "ul", null, ...children);
}

function table({ header, rows }: Tokens.Table): ReactNode {
  return (
    <table>
      <thead>{tableRow("th", header)}</thead>
      <tbody>{toFragment(rows.map((row) => tableRow("td", row)))}</tbody>
    </table>
  );
}

function tableRow(tag: "th" | "td", cells: readonly Tokens.TableCell[]): ReactNode {
  return createElement("tr", null, ...cells.map((cell) => createElement(tag, null, inline(cell.tokens))));
}

function inline(tokens: readonly Token[]): ReactNode {
  return toFragment(tokens.map(span));
}

function span(token: Token): ReactNode {
  switch (token.type) {
    case "strong":
      return <strong>{inline((token as Tokens.Strong).tokens)}</strong>;
    case "em":
      return emphasis(token as Tokens.Em);
    case "codespan":
      return code(unescapeHtml((token as Tokens.Codespan).text));
    case "br":
      return <br />;
    case "link": {
      const { href, title, tokens } = token as Tokens.Link;
      isInLink = true;
      const content = inline(tokens);
      isInLink = false;
      if (href === "claim:" && title) return renderClaim?.(unescapeHtml(title), content) ?? content;
      return isSafe(href) ? <a href={href}>{content}</a> : content;
    }
    case "text": {
      const { tokens, text } = token as Tokens.Text;
      return tokens === undefined ? withTerms(unescapeHtml(text)) : inline(tokens);
    }
    default:
      return "raw" in token ? token.raw : null;
  }
}

function withTerms(text: string): ReactNode {
  if (isInLink || !linksTerms) return text;
  return toFragment(
    findTerms(text, explainedTerms, lesson).map((piece) =>
      typeof piece === "string" ? piece : createElement(GlossaryTerm, { term: piece.term }, piece.text),
    ),
  );
}

/** Renders inline code. Invariant names link to the glossary. */
function code(text: string): ReactNode {
  const custom = renderTryCode?.(text);
  if (custom !== undefined) return custom;
  const term = text.includes("/") ? termNamed(text) : undefined;
  const element = <code>{text}</code>;
  return term === undefined ? element : <GlossaryTerm term={term}>{element}</GlossaryTerm>;
}

/** Renders emphasis. If the text is the title of another lesson, links to that lesson. */
function emphasis({ text, tokens }: Tokens.Em): ReactNode {
  const other = findScenarioByTitle(text);
  const element = <em>{inline(tokens)}</em>;
  return other === undefined ? (
    element
  ) : (
    <a href={runHash({ name: other.name, workspace: "lesson" })}>{element}</a>
  );
}

/** Wraps nodes in a fragment. Passing them as separate arguments avoids the need for keys. */
function toFragment(nodes: readonly ReactNode[]): ReactNode {
  return createElement(Fragment, null, ...nodes);
}

function isSafe(href: string): boolean {
  return /^(https?:\/\/|#)/.test(href);
}

/** Undoes the lexer's HTML escaping, because React escapes text itself. */
function unescapeHtml(text: string): string {
  return text.replace(/&(lt|gt|quot|#39|amp);/g, (_, name: string) => ENTITIES[name] ?? "");
}

const ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", quot: '"', "#39": "'", amp: "&" };
