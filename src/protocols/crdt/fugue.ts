/**
 * Replicated text, using Algorithm 1 of Fugue (Weidner & Kleppmann, "The Art of the Fugue: Minimizing Interleaving in
 * Collaborative Text Editing", 2023). Text that two users type concurrently at the same position is not interleaved.
 *
 * Characters are the nodes of a tree, and the text is its in-order traversal: left children, the node, then right
 * children, with siblings ordered by ID. Deleted characters remain as tombstones because they may have children.
 *
 * FugueMax and the compact encoding of character runs are not implemented.
 */
export type FugueText = readonly FugueNode[];

/** A node of the tree. Nodes are stored in traversal order, so equal trees have equal representations. */
export interface FugueNode {
  readonly id: string;
  /** The parent's ID, or `ROOT`. */
  readonly parent: string;
  readonly side: Side;
  /** A single character, or null for a tombstone. */
  readonly character: string | null;
}

type Side = "left" | "right";

const ROOT = "";

export const EMPTY_TEXT: FugueText = [];

/**
 * An edit to the text, in the form that is sent to other replicas in operation-based replication. Edits must be applied
 * in causal order. Applying the same edit twice is harmless.
 */
export type TextEffect =
  | {
      readonly do: "insert";
      /** Unique ID of the insertion. Its character at index n has the ID `<insertion>.<n>`. */
      readonly insertion: string;
      readonly parent: string;
      readonly side: Side;
      readonly characters: readonly string[];
    }
  | { readonly do: "delete"; readonly ids: readonly string[] };

/**
 * Returns the effect of inserting before the visible character at `position`, or at the end if the text is shorter.
 * Each character after the first is the right child of the previous one, as if they were typed one by one.
 */
export function insertionAt(
  text: FugueText,
  position: number,
  inserted: string,
  insertion: string,
): TextEffect {
  const before = position === 0 ? undefined : visibleOf(text).at(position - 1);
  const last = position === 0 ? undefined : (before ?? visibleOf(text).at(-1));
  const parent = last?.id ?? ROOT;
  const characters = Array.from(inserted);
  if (!hasChildren(text, parent, "right"))
    return { do: "insert", insertion, parent, side: "right", characters };
  const next = text[last === undefined ? 0 : text.indexOf(last) + 1]!;
  return { do: "insert", insertion, parent: next.id, side: "left", characters };
}

/** Returns the effect of deleting up to `count` visible characters, starting at `position`. */
export function deletionAt(
  text: FugueText,
  position: number,
  count: number,
): TextEffect & { readonly do: "delete" } {
  const removed = visibleOf(text).slice(position, position + count);
  return { do: "delete", ids: removed.map(({ id }) => id) };
}

export function applyToText(text: FugueText, effect: TextEffect): FugueText {
  return effect.do === "insert" ? insert(text, effect) : remove(text, new Set(effect.ids));
}

function insert(text: FugueText, effect: Extract<TextEffect, { do: "insert" }>): FugueText {
  const { insertion, parent, side, characters } = effect;
  const run = characters.map((character, index): FugueNode => {
    const id = `${insertion}.${index}`;
    if (index === 0) return { id, parent, side, character };
    return { id, parent: `${insertion}.${index - 1}`, side: "right", character };
  });
  if (run.length === 0 || text.some(({ id }) => id === run[0]!.id)) return text;
  // Fast path: a node without siblings goes directly next to its parent. With siblings, the whole tree must be
  // re-sorted.
  if (hasChildren(text, parent, side)) return inOrder([...text, ...run]);
  const index = text.findIndex(({ id }) => id === parent);
  return text.toSpliced(side === "left" ? index : index + 1, 0, ...run);
}

function remove(text: FugueText, ids: ReadonlySet<string>): FugueText {
  return text.map((node) =>
    ids.has(node.id) && node.character !== null ? { ...node, character: null } : node,
  );
}

/** Merges two states. The result has the nodes of both, and a node deleted in either is deleted. */
export function mergeTexts(a: FugueText, b: FugueText): FugueText {
  const known = new Set(a.map(({ id }) => id));
  const deleted = b.filter(({ character }) => character === null).map(({ id }) => id);
  const fresh = b.filter(({ id }) => !known.has(id));
  const mine = deleted.length === 0 ? a : remove(a, new Set(deleted));
  return fresh.length === 0 ? mine : inOrder([...mine, ...fresh]);
}

export function textOf(text: FugueText): string {
  return text.map(({ character }) => character ?? "").join("");
}

/** Returns the characters with the given IDs, in text order. */
export function charactersOf(text: FugueText, ids: readonly string[]): string {
  const wanted = new Set(ids);
  return textOf(text.filter(({ id }) => wanted.has(id)));
}

function visibleOf(text: FugueText): FugueText {
  return text.filter(({ character }) => character !== null);
}

function hasChildren(text: FugueText, of: string, on: Side): boolean {
  return text.some(({ parent, side }) => parent === of && side === on);
}

/**
 * Sorts nodes into traversal order. Uses an explicit stack, because text typed sequentially forms a tree as deep as the
 * text is long.
 */
function inOrder(nodes: FugueText): FugueText {
  const onLeft = childrenOn("left", nodes);
  const onRight = childrenOn("right", nodes);
  const ordered: FugueNode[] = [];
  const stack: { readonly node: FugueNode; readonly isOpen: boolean }[] = [];
  const add = (children: readonly FugueNode[] = []): void => {
    for (let index = children.length - 1; index >= 0; index--)
      stack.push({ node: children[index]!, isOpen: false });
  };
  add(onRight.get(ROOT));
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { node, isOpen } = next;
    const before = isOpen ? undefined : onLeft.get(node.id);
    if (before !== undefined) {
      stack.push({ node, isOpen: true });
      add(before);
    } else {
      ordered.push(node);
      add(onRight.get(node.id));
    }
  }
  return ordered;
}

/** Returns the left or right children of each parent, sorted by ID. */
function childrenOn(on: Side, nodes: FugueText): ReadonlyMap<string, readonly FugueNode[]> {
  const children = new Map<string, FugueNode[]>();
  for (const node of nodes) {
    if (node.side !== on) continue;
    const siblings = children.get(node.parent);
    if (siblings === undefined) children.set(node.parent, [node]);
    else siblings.push(node);
  }
  for (const siblings of children.values()) if (siblings.length > 1) siblings.sort(compareIds);
  return children;
}

/** Compares IDs numerically. A string comparison would put replica 10 before replica 2. */
function compareIds({ id: a }: FugueNode, { id: b }: FugueNode): number {
  const others = b.split(".");
  for (const [index, part] of a.split(".").entries()) {
    const other = others[index] ?? "";
    if (part !== other) return part.length - other.length || (part < other ? -1 : 1);
  }
  return 0;
}
