import type { NodeId } from "../program/program.ts";

/**
 * A set of directed links, as plain data: one row per sender, with one byte per receiver. Senders with the same
 * receivers share a row, so a partition of 800 nodes into two halves takes two rows instead of 320,000 pairs.
 */
export type LinkSet = readonly (Uint8Array | undefined)[];

export function hasLink(links: LinkSet, from: NodeId, to: NodeId): boolean {
  return links[from]?.[to] === 1;
}

/** Returns the links from every node in `from` to every node in `to`, in a cluster of `count` nodes. */
export function linksAcross(from: readonly NodeId[], to: readonly NodeId[], count: number): LinkSet {
  const links = new Array<Uint8Array | undefined>(count).fill(undefined);
  addLinks(links, from, to);
  return links;
}

/** Returns the links between different groups, in both directions. */
export function linksBetween(groups: readonly (readonly NodeId[])[], count: number): LinkSet {
  const links = new Array<Uint8Array | undefined>(count).fill(undefined);
  groups.forEach((group, index) => {
    const others = groups.filter((_, other) => other !== index).flat();
    addLinks(links, group, others);
  });
  return links;
}

/** Yields the links in order of sender, then receiver. Skips self-links. */
export function* eachLink(links: LinkSet): Generator<readonly [from: NodeId, to: NodeId]> {
  for (let from = 0; from < links.length; from++) {
    if (links[from] === undefined) continue;
    for (let to = 0; to < links.length; to++) if (from !== to && hasLink(links, from, to)) yield [from, to];
  }
}

/**
 * Yields enough of the links to represent all: for each omitted link, it yields one that is in exactly the same sets of
 * `others`. A partition of a large fleet has millions of links, but only a few kinds of node.
 *
 * @param labels - A label for each node. A node represents only nodes with the same label.
 */
export function* representativeLinks(
  links: LinkSet,
  others: readonly LinkSet[],
  labels: readonly (string | undefined)[] = [],
): Generator<readonly [from: NodeId, to: NodeId]> {
  const sets = [links, ...others];
  const rows = Array.from(new Set(sets.flat())).filter((row) => row !== undefined);
  const rowIds = new Map<Uint8Array | undefined, number>(rows.map((row, id) => [row, id]));
  const kinds = Map.groupBy(Array.from(links.keys()), (node) =>
    [labels[node], ...sets.map((set) => rowIds.get(set[node])), ...rows.map((row) => row[node])].join(),
  );
  // Two nodes of each kind are needed for the links within that kind.
  const nodes = Array.from(kinds.values())
    .flatMap((kind) => kind.slice(-2))
    .sort((a, b) => a - b);
  for (const from of nodes)
    for (const to of nodes) if (from !== to && hasLink(links, from, to)) yield [from, to];
}

/** Returns the nodes at either end of the links, in ID order. */
export function endsOf(links: LinkSet): NodeId[] {
  const rows = new Set(links.filter((row) => row !== undefined));
  const isReceiver = (node: NodeId): boolean => Array.from(rows).some((row) => row[node] === 1);
  return Array.from(links.keys()).filter((node) => links[node] !== undefined || isReceiver(node));
}

export function isEmpty(links: LinkSet): boolean {
  return eachLink(links).next().done === true;
}

function addLinks(links: (Uint8Array | undefined)[], from: readonly NodeId[], to: readonly NodeId[]): void {
  const receivers = new Uint8Array(links.length);
  for (const node of to) receivers[node] = 1;
  // Senders that shared a row before still share one.
  const merged = new Map<Uint8Array | undefined, Uint8Array>([[undefined, receivers]]);
  for (const node of from) {
    const known = links[node];
    if (!merged.has(known))
      merged.set(
        known,
        known!.map((has, other) => has | receivers[other]!),
      );
    links[node] = merged.get(known);
  }
}
