import { PersistentMap } from "../../base/index.ts";
import { toCanonicalJson, type Invariant } from "../../runtime/index.ts";
import { isNewer, type AbdState, type Version } from "./state.ts";

/** The last version observed, by node and key. */
type Seen = PersistentMap<string, Version>[];

/**
 * Returns the keys and versions that may have changed on a node since the last check. An event changes at most one key,
 * so this is normally just the most recently set key. On the first check and after a restart, it is every key.
 */
function changedCopies({ copies }: AbdState, seen: Seen[number]): Iterable<readonly [string, Version]> {
  if (seen.size === 0) return copies;
  const key = copies.newestKey;
  return key === undefined ? [] : [[key, copies.get(key)!]];
}

const monotonicTags: Invariant<AbdState, Seen> = {
  name: "monotonic-tags",
  description: "The tag of a node's copy never decreases while the node is up.",
  source: "Attiya, Bar-Noy & Dolev 1995, §3; Lynch & Shvartsman 1997, Lemma 5.1",
  ghost: (nodes) => Array.from({ length: nodes }, () => new PersistentMap()),
  check(ghost, state, node, names) {
    const seen = ghost[node]!;
    for (const [key, version] of changedCopies(state, seen)) {
      const before = seen.get(key);
      if (before === version) continue;
      seen.set(key, version);
      if (before !== undefined && isNewer(before, version))
        return `${names(node)} went back from tag ${before.number} to ${version.number} of ${key}`;
    }
    return undefined;
  },
  onRestart: (ghost, node) => ghost[node]!.clear(),
};

interface Values {
  /**
   * The first value that this invariant saw on any node for each combination of key and tag. A tag is ABD's logical
   * timestamp of a write.
   */
  readonly byTag: PersistentMap<string, string>;
  readonly seen: Seen;
}

const uniqueTags: Invariant<AbdState, Values> = {
  name: "unique-tags",
  description: "All nodes that hold the same tag for a key hold the same value.",
  source: "Lynch & Shvartsman 1997, §5: tags are unique",
  ghost: (nodes) => ({ byTag: new PersistentMap(), seen: monotonicTags.ghost(nodes, nodes) }),
  check({ byTag, seen }, state, node, names) {
    for (const [key, version] of changedCopies(state, seen[node]!)) {
      if (seen[node]!.get(key) === version) continue;
      seen[node]!.set(key, version);
      const tag = `${version.number} ${version.writer} ${version.call} ${key}`;
      const text = toCanonicalJson(version.value);
      const first = byTag.get(tag);
      if (first === undefined) byTag.set(tag, text);
      else if (first !== text)
        return `${names(node)} holds ${key} = ${text}, but the same tag previously had the value ${first}`;
    }
    return undefined;
  },
};

export const invariants: readonly Invariant[] = [monotonicTags, uniqueTags];
