/**
 * An append-only log with a hash index in memory (Sheehy and Smith, "Bitcask", 2010). A read needs at most one page.
 * Once half of the log is outdated, a merge copies the live records to a new one.
 */
import { PersistentMap } from "../base/index.ts";
import type { Engine } from "./engine.ts";
import type { KeySpace } from "./key-space.ts";
import type { HashOptions } from "./options.ts";

/** A smaller log is not worth merging. */
const MIN_MERGE_BYTES = 1_000_000;

/** Offsets and sizes are in records. Offsets are never reused, so they also identify pages. */
interface HashState {
  /** The offset of the latest version of each key that the run has written. */
  readonly offsets: PersistentMap<number, number>;
  nextOffset: number;
  /** The output of the latest merge, which holds the records whose offsets were below `replaces`. At first, it is the preloaded data. */
  merged: { readonly offset: number; readonly size: number; readonly replaces: number };
  stored: number;
  live: number;
  writes: number;
  compactions: number;
}

interface Merge {
  readonly merged: HashState["merged"];
  readonly freed: number;
}

export function createHashIndex(options: HashOptions, space: KeySpace): Engine<HashState, Merge> {
  const { recordBytes, preloaded } = space;
  const pageBytes = Math.max(options.pageSize, recordBytes);
  const pageRecords = Math.floor(pageBytes / recordBytes);
  const isMergeDue = ({ stored, live }: HashState): boolean =>
    stored >= 2 * live && stored * recordBytes >= MIN_MERGE_BYTES;
  return {
    pageBytes,
    preloadedPages: Math.ceil(preloaded / pageRecords),
    create: () => ({
      offsets: new PersistentMap(),
      nextOffset: preloaded,
      merged: { offset: 0, size: preloaded, replaces: 0 },
      stored: preloaded,
      live: preloaded,
      writes: 0,
      compactions: 0,
    }),
    read({ offsets, merged }, position, pages) {
      const written = offsets.get(position) ?? (space.isPreloaded(position) ? -1 : undefined);
      if (written === undefined) return;
      const offset =
        written >= merged.replaces
          ? written
          : merged.offset + Math.floor((position / space.span) * merged.size);
      pages.access(Math.floor(offset / pageRecords), offset < preloaded ? "preloaded" : "written");
    },
    write(state, position, pages) {
      if (!space.isPreloaded(position) && !state.offsets.has(position)) state.live++;
      pages.access(Math.floor(state.nextOffset / pageRecords), "new");
      state.offsets.set(position, state.nextOffset++);
      state.stored++;
      state.writes++;
      return isMergeDue(state);
    },
    plan(state, thread) {
      if (thread > 0 || !isMergeDue(state)) return undefined;
      const { nextOffset: offset, stored, live } = state;
      state.nextOffset += live;
      return {
        readBytes: stored * recordBytes,
        writeBytes: live * recordBytes,
        spaceBytes: live * recordBytes,
        result: { merged: { offset, size: live, replaces: offset }, freed: stored - live },
      };
    },
    finish(state, { merged, freed }) {
      state.merged = merged;
      state.stored -= freed;
      state.compactions++;
    },
    storedBytes: ({ stored }) => stored * recordBytes,
    measure: ({ live, stored, writes, compactions }) => ({
      live: live * recordBytes,
      logged: writes * recordBytes,
      outdated: (stored - live) * recordBytes,
      compactions,
    }),
  };
}
