import { countLeading } from "../../base/index.ts";
import { toCanonicalJson, type Value } from "../../runtime/index.ts";
import { entryOf, merge, type VectorClock } from "../timestamps.ts";

/**
 * Observed-remove set (Shapiro et al. 2011, specification 15). A removal cancels only the additions that it has
 * observed, so an addition wins over a concurrent removal.
 *
 * The representation has no tombstones, following Bieniusa, Zawirski, Preguiça, Shapiro, Baquero, Balegas & Duarte, "An
 * Optimized Conflict-free Replicated Set" (2012). An addition is tagged with its replica and that replica's counter.
 * `seen` covers every tag ever received, so a tag that is seen but absent has been removed. Only the newest tag per
 * replica is stored for each element.
 */
export interface OrSet {
  readonly seen: VectorClock;
  /** Sorted by `text`, so equal sets have equal representations. */
  readonly members: readonly Member[];
}

export interface Member {
  readonly element: Value;
  readonly text: string;
  /**
   * Identifies the additions that keep this element in the set. Each replica numbers its additions, and `tags[i]` is
   * the number of replica i's latest addition of this element. It is 0 if replica i never added the element or its
   * addition was removed. For example, `[0, 3]` stands for replica 1's third addition. Trailing zeros are trimmed, and
   * at least one entry is nonzero.
   */
  readonly tags: VectorClock;
}

export const EMPTY_OR_SET: OrSet = { seen: [], members: [] };

/** An effect for operation-based replication. It is idempotent and requires causal delivery. */
export type SetEffect =
  | { readonly do: "add"; readonly element: Value; readonly node: number; readonly count: number }
  | { readonly do: "remove"; readonly element: Value; readonly tags: VectorClock };

/** Returns the effect of removing an element, which carries the tags that this replica has observed. */
export function removalOf(set: OrSet, element: Value): SetEffect {
  return { do: "remove", element, tags: memberOf(set, toCanonicalJson(element))?.tags ?? [] };
}

/** Describes an effect with its tags, such as `add milk (n2#3)` for the third update of replica n2. */
export function describeTags(effect: SetEffect, nameOf: (node: number) => string): string {
  const clock = effect.do === "add" ? withEntry([], effect.node, effect.count) : effect.tags;
  const tags = clock.flatMap((count, node) => (count > 0 ? `${nameOf(node)}#${count}` : []));
  const element = typeof effect.element === "string" ? effect.element : toCanonicalJson(effect.element);
  return `${effect.do} ${element} (${tags.join(", ") || "no tag"})`;
}

export function applyToSet(set: OrSet, effect: SetEffect): OrSet {
  return effect.do === "add" ? add(set, effect) : remove(set, effect);
}

function add(set: OrSet, { element, node, count }: Extract<SetEffect, { do: "add" }>): OrSet {
  if (count <= entryOf(set.seen, node)) return set;
  const text = toCanonicalJson(element);
  const tags = withEntry(memberOf(set, text)?.tags ?? [], node, count);
  return {
    seen: withEntry(set.seen, node, count),
    members: withMember(set.members, { element, text, tags }),
  };
}

function remove(set: OrSet, { element, tags }: Extract<SetEffect, { do: "remove" }>): OrSet {
  const text = toCanonicalJson(element);
  const surviving = trimTrailingZeros(
    (memberOf(set, text)?.tags ?? []).map((tag, node) => (tag > entryOf(tags, node) ? tag : 0)),
  );
  return { seen: set.seen, members: withMember(set.members, { element, text, tags: surviving }) };
}

export function mergeOrSets(a: OrSet, b: OrSet): OrSet {
  const members: Member[] = [];
  let left = 0;
  let right = 0;
  while (left < a.members.length || right < b.members.length) {
    const mine = a.members[left];
    const other = b.members[right];
    const text =
      other === undefined || (mine !== undefined && mine.text <= other.text) ? mine!.text : other.text;
    const one = mine?.text === text ? a.members[left++] : undefined;
    const two = other?.text === text ? b.members[right++] : undefined;
    if (one !== undefined && one === two) {
      members.push(one);
      continue;
    }
    const tags = mergeTags(one?.tags ?? [], a.seen, two?.tags ?? [], b.seen);
    if (tags.length > 0) members.push({ element: (one ?? two)!.element, text, tags });
  }
  return { seen: merge(a.seen, b.seen), members };
}

/**
 * Merges the tags of an element. A tag survives if both sides have it, or if one has it and the other has never seen
 * it. Of two tags from one replica, the newer one wins.
 */
function mergeTags(a: VectorClock, seenByA: VectorClock, b: VectorClock, seenByB: VectorClock): VectorClock {
  const tags: number[] = [];
  for (let node = 0; node < Math.max(a.length, b.length); node++) {
    const one = entryOf(a, node);
    const two = entryOf(b, node);
    const surviving = one === two || one > entryOf(seenByB, node) ? one : 0;
    tags.push(Math.max(surviving, two > entryOf(seenByA, node) ? two : 0));
  }
  return trimTrailingZeros(tags);
}

export function elementsOf(set: OrSet): readonly Value[] {
  return set.members.map(({ element }) => element);
}

export function memberOf({ members }: OrSet, text: string): Member | undefined {
  const member = members[indexOfText(members, text)];
  return member?.text === text ? member : undefined;
}

/** Returns `members` with `member` added or replaced, or removed if it has no tags. */
export function withMember(members: readonly Member[], member: Member): readonly Member[] {
  const index = indexOfText(members, member.text);
  const exists = members[index]?.text === member.text;
  return members.toSpliced(index, exists ? 1 : 0, ...(member.tags.length > 0 ? [member] : []));
}

function indexOfText(members: readonly Member[], text: string): number {
  return countLeading(members.length, (index) => members[index]!.text < text);
}

function withEntry(clock: VectorClock, node: number, count: number): VectorClock {
  const next = clock.slice();
  while (next.length <= node) next.push(0);
  next[node] = count;
  return next;
}

function trimTrailingZeros(clock: VectorClock): VectorClock {
  let { length } = clock;
  while (length > 0 && clock[length - 1] === 0) length--;
  return clock.slice(0, length);
}
