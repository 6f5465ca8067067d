import type { PageOrigin } from "./engine.ts";

/**
 * A cache of pages with CLOCK eviction (Corbató 1968), as plain data.
 *
 * A run starts with a full cache, but does not list its pages. Whether a preloaded page is among those `unlisted` pages
 * is decided when it is first used. They are older than all listed pages, so they are evicted first. These
 * pages and the dirty bits are why it does not use the eviction policies of the `cache` program.
 */
export interface PageCache {
  readonly capacity: number;
  /** The frame of each listed page. */
  readonly frames: Map<number, number>;
  readonly pages: number[];
  /** The `REFERENCED` and `DIRTY` bits of each frame. */
  readonly flags: number[];
  hand: number;
  dirtyCount: number;
  /** The number of changed pages that a crash has lost, until a restart recovers them from the log. */
  lostPages: number;
  unlisted: number;
  /** The number of preloaded pages that have not been used. */
  unused: number;
}

const REFERENCED = 1;
const DIRTY = 2;

/** What an access costs, as a bit mask. 0 is a hit. */
export const NEEDS_READ = 1;
export const NEEDS_WRITE = 2;

/** @param preloadedPages - The number of pages from which the cache is filled. */
export function createPageCache(capacity: number, preloadedPages: number): PageCache {
  const unlisted = Math.min(capacity, preloadedPages);
  return {
    capacity,
    frames: new Map(),
    pages: [],
    flags: [],
    hand: 0,
    dirtyCount: 0,
    lostPages: 0,
    unlisted,
    unused: preloadedPages,
  };
}

/** Uses a page, and returns whether it has to be read and whether a changed page has to be written to make space. */
export function accessPage(
  cache: PageCache,
  id: number,
  origin: PageOrigin,
  isWrite: boolean,
  random: () => number,
): number {
  const { capacity, frames, pages, flags } = cache;
  let frame = frames.get(id);
  let cost = 0;
  if (frame === undefined) {
    const isUnlisted =
      cache.unlisted > 0 &&
      (origin === "hot" || (origin === "preloaded" && random() * cache.unused < cache.unlisted));
    if (origin === "hot" || origin === "preloaded") cache.unused--;
    if (!isUnlisted && origin !== "new" && origin !== "held") cost = NEEDS_READ;
    if (capacity === 0) return isWrite ? cost | NEEDS_WRITE : cost;
    if (pages.length < capacity) {
      if (isUnlisted || pages.length + cache.unlisted === capacity) cache.unlisted--;
      frame = pages.length;
    } else {
      for (; (flags[cache.hand]! & REFERENCED) !== 0; cache.hand = (cache.hand + 1) % capacity)
        flags[cache.hand]! &= ~REFERENCED;
      frame = cache.hand;
      cache.hand = (frame + 1) % capacity;
      frames.delete(pages[frame]!);
      if (flags[frame] === DIRTY) {
        cost |= NEEDS_WRITE;
        cache.dirtyCount--;
      }
    }
    frames.set(id, frame);
    pages[frame] = id;
    flags[frame] = 0;
  } else flags[frame]! |= REFERENCED;
  if (isWrite && (flags[frame]! & DIRTY) === 0) {
    flags[frame]! |= DIRTY;
    cache.dirtyCount++;
  }
  return cost;
}

/** Keeps the pages that a full scan has read, as far as they fit. As in PostgreSQL, a scan evicts nothing. */
export function fillFreeFrames(cache: PageCache, storedPages: number): void {
  const listed = cache.pages.length;
  cache.unused = Math.max(cache.unused, storedPages - listed);
  cache.unlisted = Math.max(cache.unlisted, Math.min(cache.capacity, storedPages) - listed);
}

/** Marks all changed pages as clean, and returns their number. */
export function takeDirty(cache: PageCache): number {
  const { dirtyCount, flags } = cache;
  for (let frame = 0; frame < flags.length; frame++) flags[frame]! &= ~DIRTY;
  cache.dirtyCount = 0;
  return dirtyCount;
}
