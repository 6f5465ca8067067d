/**
 * A B+ tree that updates pages in place (Comer, "The Ubiquitous B-Tree", 1979). Changed pages reach the disk when they
 * are evicted, or at the next checkpoint.
 *
 * The preloaded data is a complete tree whose pages are computed from their IDs. Only a page that gains an entry is stored.
 */
import { clamp, countLeading, PersistentMap } from "../base/index.ts";
import type { Engine, PageOrigin, Pages } from "./engine.ts";
import { HASHED_SPAN, hashPosition, type KeySpace } from "./key-space.ts";
import type { BTreeOptions } from "./options.ts";
import { countKeysUpTo } from "./sorted-files.ts";

/** The size of a key with a page number, and of an entry of a secondary index. */
const BRANCH_BYTES = 16;
const INDEX_ENTRY_BYTES = 32;
/** Random inserts leave pages ln 2 full (Yao, "On Random 2-3 Trees", 1978). */
const RANDOM_FILL = Math.LN2;

interface BTreeState {
  /** The pages that differ from the preloaded ones. They are replaced, never modified. */
  readonly pages: PersistentMap<number, Leaf | Branch>;
  /** The table, followed by its secondary indexes. */
  readonly trees: Tree[];
  pageCount: number;
  inserts: number;
  updates: number;
  isCheckpointDue: boolean;
}

interface Tree {
  root: number;
  /** The number of levels above the leaves. */
  height: number;
  leaves: number;
}

/** Holds `preloaded` consecutive records from number `first` on, and the inserted `keys` in order. */
interface Leaf {
  readonly first: number;
  readonly preloaded: number;
  readonly keys: readonly number[];
}

/** `keys[i]` is the lowest position under `children[i + 1]`. */
interface Branch {
  readonly keys: readonly number[];
  readonly children: readonly number[];
}

/** The dimensions of a tree, and of its preloaded pages by level, starting with the leaves. */
interface Shape {
  readonly leafCapacity: number;
  readonly branchCapacity: number;
  readonly records: number;
  /** The distance between the positions of two preloaded records. */
  readonly step: number;
  readonly levels: readonly { readonly firstId: number; readonly count: number; readonly records: number }[];
}

export function createBTree(options: BTreeOptions, space: KeySpace): Engine<BTreeState, "wait" | "write"> {
  const { recordBytes, preloaded } = space;
  const pageBytes = Math.max(options.pageSize, recordBytes);
  const shapes: Shape[] = [];
  let preloadedPages = 0;
  for (let index = 0; index <= options.indexes; index++) {
    const isOrdered = index === 0 && options.keyOrder === "numeric";
    const entryBytes = index === 0 ? recordBytes : INDEX_ENTRY_BYTES;
    shapes.push(shapeOf(pageBytes, entryBytes, preloaded, isOrdered, preloadedPages));
    preloadedPages = shapes[index]!.levels.at(-1)!.firstId + 1;
  }

  /** Reads the pages from the root to the leaf of a position, and returns their IDs. */
  function descend(state: BTreeState, tree: number, position: number, pages: Pages): number[] {
    const path = [state.trees[tree]!.root];
    for (let level = state.trees[tree]!.height; ; level--) {
      const id = path.at(-1)!;
      const origin: PageOrigin = id >= preloadedPages ? "written" : level > 0 ? "hot" : "preloaded";
      pages.access(id, origin);
      if (level === 0) return path;
      const branch = state.pages.get(id) as Branch | undefined;
      path.push(
        branch === undefined
          ? preloadedChild(shapes[tree]!, level, id, position)
          : branch.children[countKeysUpTo(branch.keys, position)]!,
      );
    }
  }

  /** Adds an entry to the leaf at the end of `path`, and splits the pages that overflow. */
  function insert(state: BTreeState, index: number, path: number[], position: number, pages: Pages): void {
    const [tree, shape] = [state.trees[index]!, shapes[index]!];
    const store = (id: number, page: Leaf | Branch): number => {
      pages.access(id, id === state.pageCount ? "new" : "held", true);
      state.pageCount = Math.max(state.pageCount, id + 1);
      state.pages.set(id, page);
      return id;
    };
    const pageAt = (level: number): Leaf | Branch =>
      state.pages.get(path.at(-1 - level)!) ?? preloadedPage(shape, level, path.at(-1 - level)!);
    const old = pageAt(0) as Leaf;
    let id = path.at(-1)!;
    const leaf = { ...old, keys: old.keys.toSpliced(countKeysUpTo(old.keys, position), 0, position) };
    if (leaf.preloaded + leaf.keys.length <= shape.leafCapacity) return void store(id, leaf);
    tree.leaves++;
    const isLast = path.every(
      (_, level) => level === 0 || (pageAt(level) as Branch).children.at(-1) === path.at(-level),
    );
    let split: Split<Leaf | Branch> = splitLeaf(leaf, shape.step, isLast ? position : undefined);
    for (let level = 1; ; level++) {
      store(id, split.left);
      const right = store(state.pageCount, split.right);
      if (level === path.length) {
        tree.root = store(state.pageCount, { keys: [split.key], children: [id, right] });
        tree.height++;
        return;
      }
      const parent = pageAt(level) as Branch;
      const at = parent.children.indexOf(id);
      const keys = parent.keys.toSpliced(at, 0, split.key);
      const children = parent.children.toSpliced(at + 1, 0, right);
      id = path.at(-1 - level)!;
      if (children.length <= shape.branchCapacity) return void store(id, { keys, children });
      const half = children.length >> 1;
      split = {
        left: { keys: keys.slice(0, half - 1), children: children.slice(0, half) },
        key: keys[half - 1]!,
        right: { keys: keys.slice(half), children: children.slice(half) },
      };
    }
  }

  return {
    pageBytes,
    preloadedPages,
    create: () => ({
      pages: new PersistentMap(),
      trees: shapes.map(({ levels }) => ({
        root: levels.at(-1)!.firstId,
        height: levels.length - 1,
        leaves: levels[0]!.count,
      })),
      pageCount: preloadedPages,
      inserts: 0,
      updates: 0,
      isCheckpointDue: false,
    }),
    read: (state, position, pages) => void descend(state, 0, position, pages),
    write(state, position, pages) {
      const path = descend(state, 0, position, pages);
      const exists =
        space.isPreloaded(position) || state.pages.get(path.at(-1)!)?.keys.includes(position) === true;
      if (exists) pages.access(path.at(-1)!, "held", true);
      else insert(state, 0, path, position, pages);
      for (let index = 1; index <= options.indexes; index++) {
        const entryAt = (salt: number): number => hashPosition(position, salt * 128 + index) * HASHED_SPAN;
        if (!exists) insert(state, index, descend(state, index, entryAt(0), pages), entryAt(0), pages);
        // An update removes the entry of the old value and adds one for the new value.
        else
          for (const salt of [2 * state.updates + 1, 2 * state.updates + 2])
            pages.access(descend(state, index, entryAt(salt), pages).at(-1)!, "held", true);
      }
      state[exists ? "updates" : "inserts"]++;
      return true;
    },
    plan(state, thread, pages) {
      if (thread > 0) return undefined;
      const idle = { readBytes: 0, writeBytes: 0, spaceBytes: 0 };
      if (state.isCheckpointDue)
        return { ...idle, writeBytes: pages.takeDirty() * pageBytes, isRandom: true, result: "write" };
      return pages.dirtyCount === 0
        ? undefined
        : { ...idle, delayUs: options.checkpointInterval, result: "wait" };
    },
    finish(state, result) {
      state.isCheckpointDue = result === "wait";
    },
    storedBytes: ({ pageCount }) => pageCount * pageBytes,
    measure: ({ inserts, trees }) => ({
      live: (preloaded + inserts) * recordBytes,
      leafCapacity: trees[0]!.leaves * shapes[0]!.leafCapacity * recordBytes,
    }),
  };
}

/** @param isOrdered - Whether the records were inserted in order, which leaves the pages full. */
function shapeOf(
  pageBytes: number,
  entryBytes: number,
  records: number,
  isOrdered: boolean,
  firstId: number,
): Shape {
  const leafCapacity = Math.floor(pageBytes / entryBytes);
  const branchCapacity = Math.floor(pageBytes / BRANCH_BYTES);
  const filled = (capacity: number): number => (isOrdered ? capacity : Math.round(capacity * RANDOM_FILL));
  const levels: Shape["levels"][number][] = [];
  for (let each = filled(leafCapacity), id = firstId; levels.at(-1)?.count !== 1;) {
    const count = Math.max(1, Math.ceil(records / each));
    levels.push({ firstId: id, count, records: each });
    id += count;
    each *= filled(branchCapacity);
  }
  const step = isOrdered ? 1 : HASHED_SPAN / Math.max(1, records);
  return { leafCapacity, branchCapacity, records, step, levels };
}

/** Returns the range of the indexes of a preloaded branch's children within their level. */
function childRange({ levels }: Shape, level: number, id: number): [from: number, to: number] {
  const [own, below] = [levels[level]!, levels[level - 1]!];
  const fanout = own.records / below.records;
  const from = (id - own.firstId) * fanout;
  return [from, Math.min(from + fanout, below.count)];
}

function preloadedChild(shape: Shape, level: number, id: number, position: number): number {
  const [from, to] = childRange(shape, level, id);
  const { firstId, records } = shape.levels[level - 1]!;
  return firstId + clamp(Math.floor(position / (records * shape.step)), from, to - 1);
}

function preloadedPage(shape: Shape, level: number, id: number): Leaf | Branch {
  const { firstId, records } = shape.levels[Math.max(0, level - 1)]!;
  if (level === 0) {
    const first = (id - firstId) * records;
    return { first, preloaded: Math.min(records, shape.records - first), keys: [] };
  }
  const [from, to] = childRange(shape, level, id);
  const children = Array.from({ length: to - from }, (_, at) => firstId + from + at);
  return { keys: children.slice(1).map((child) => (child - firstId) * records * shape.step), children };
}

/** The two halves of a page, and the lowest position in the right one. */
interface Split<Page> {
  readonly left: Page;
  readonly key: number;
  readonly right: Page;
}

/**
 * Splits a leaf in the middle. If the new key, `appended`, is the highest in the tree, only that key moves to the new
 * leaf. Inserts in order then leave full pages, as in InnoDB.
 */
function splitLeaf(
  { first, preloaded, keys }: Leaf,
  step: number,
  appended: number | undefined,
): Split<Leaf> {
  const old = Array.from({ length: preloaded }, (_, at) => (first + at) * step);
  const all = [...old, ...keys].sort((a, b) => a - b);
  const key = all.at(-1) === appended ? appended! : all[all.length >> 1]!;
  const [leftOld, leftKeys] = [old, keys].map((sorted) =>
    countLeading(sorted.length, (at) => sorted[at]! < key),
  ) as [number, number];
  return {
    left: { first, preloaded: leftOld, keys: keys.slice(0, leftKeys) },
    key,
    right: { first: first + leftOld, preloaded: preloaded - leftOld, keys: keys.slice(leftKeys) },
  };
}
