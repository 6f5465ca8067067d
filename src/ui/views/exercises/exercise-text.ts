import { Document, visit } from "yaml";

/** A scenario's plain data, as far as it is looked into here. */
interface ScenarioData {
  readonly network?: { readonly links?: unknown };
  readonly checks?: readonly (string | object)[];
}

/** Parts of a document that tell the mistake, or do what the student is to do. */
const TELLING = ["summary", "keywords", "faults", "params", "claims"];

/**
 * The document of a known mistake as an exercise: the same cluster, clients and checks, without the faults and slow links that expose the
 * mistake, and without the words about it.
 */
export function exerciseText(data: unknown, title: string): string {
  const { network = {}, checks = [], ...rest } = data as ScenarioData;
  const { links: _, ...links } = network;
  const document = new Document({
    ...Object.fromEntries(Object.entries(rest).filter(([key]) => !TELLING.includes(key))),
    title: `Find the mistake: ${title}`,
    network: links,
    checks: checks.map(withoutExpectation),
  });
  visit(document, {
    Collection(_key, node, path) {
      if (path.length > DEEP) node.flow = true;
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** Below a section's own settings, a value is written on one line: its path has document, map, pair, map and pair. */
const DEEP = 5;

/** `linearizable: invalid` → `linearizable` */
function withoutExpectation(check: string | object): string {
  return typeof check === "string" ? check : Object.keys(check)[0]!;
}
