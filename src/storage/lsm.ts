/**
 * A log-structured merge tree (O'Neil et al. 1996). Writes collect in a memtable, which is flushed to a sorted file.
 * Compactions merge files into larger levels. Leveled compaction and write stalls follow RocksDB with fixed level sizes.
 */
import { exp, PersistentMap, pow, sum } from "../base/index.ts";
import type { Engine, Job } from "./engine.ts";
import { hashPosition, type KeySpace } from "./key-space.ts";
import type { LsmOptions } from "./options.ts";
import {
  countFilesBefore,
  countKeysUpTo,
  countPreloadedUpTo,
  fileOf,
  mergeFiles,
  NO_KEYS,
  overlapIn,
  recordsIn,
  type FileContent,
  type SortedFile,
} from "./sorted-files.ts";

/** RocksDB's `level0_file_num_compaction_trigger` and `level0_stop_writes_trigger`. */
const LEVEL0_TRIGGER = 4;
const DEFAULT_MAX_LEVEL0_FILES = 36;

/** Files in the order of their positions, which do not overlap. */
type Run = readonly SortedFile[];

interface LsmState {
  memtable: Set<number>;
  /** The number of records in the memtable, including older versions. */
  buffered: number;
  /** A full memtable that waits for its flush. */
  immutable: FileContent | undefined;
  /** The runs of each level, newest first. */
  readonly levels: Run[][];
  /** The keys inserted during the simulation. */
  readonly inserted: PersistentMap<number, true>;
  nextPageId: number;
  /** The number of records in each level. */
  readonly sizes: number[];
  compactions: number;
  absentProbes: number;
  falsePositives: number;
}

type Files = Pick<LsmState, "levels" | "sizes" | "nextPageId">;

/** The effect of a flush or compaction: `outputs` replace the files with the IDs in `inputs`. */
interface Merge {
  readonly inputs: readonly number[];
  readonly outputs: readonly SortedFile[];
  readonly level: number;
  readonly isFlush: boolean;
}

export function createLsm(options: LsmOptions, space: KeySpace): Engine<LsmState, Merge> {
  const { compaction, sizeRatio, bloomBitsPerKey, maxLevel0Files = DEFAULT_MAX_LEVEL0_FILES } = options;
  const { recordBytes } = space;
  const pageBytes = Math.max(options.pageSize, recordBytes);
  const pageRecords = Math.floor(pageBytes / recordBytes);
  const memtableRecords = Math.ceil(options.memtableSize / recordBytes);
  const isLeveled = compaction === "leveled";
  const fileRecords = isLeveled ? memtableRecords : Infinity;
  const lastLevel = options.levels - 1;
  const passRate = falsePositiveRate(bloomBitsPerKey);
  /** The number of records at which each level is full. */
  const capacities = [memtableRecords * (isLeveled ? LEVEL0_TRIGGER : sizeRatio)];
  for (let level = 1; level <= lastLevel; level++)
    capacities.push(capacities[level - 1]! * (isLeveled && level === 1 ? 1 : sizeRatio));
  capacities[lastLevel] = Infinity;

  const numbered = (state: Files, file: FileContent): SortedFile => {
    const id = state.nextPageId;
    state.nextPageId += Math.ceil(recordsIn(file) / pageRecords);
    const { min, max, keys, preloaded, isBase } = file;
    return { id, min, max, keys, preloaded, isBase };
  };

  /** Returns a tree in its steady state. The first level that is large enough has all preloaded keys. */
  function preload(): Files {
    const state: Files = { levels: capacities.map(() => []), sizes: capacities.map(() => 0), nextPageId: 0 };
    if (space.preloaded === 0) return state;
    const addRun = (level: number, preloaded: number, isBase: boolean): void => {
      const whole = { min: 0, max: space.span, keys: NO_KEYS, preloaded, isBase };
      state.levels[level]!.push(mergeFiles([whole], fileRecords, space).map((file) => numbered(state, file)));
      state.sizes[level]! += preloaded;
    };
    const first = isLeveled ? 1 : 0;
    const base = capacities.findIndex((capacity, level) => level >= first && capacity > space.preloaded);
    addRun(base, space.preloaded, true);
    // Leveled compaction keeps the upper levels full. With the other policies, they are half full on average.
    const half = sizeRatio >> 1;
    for (let level = first; level < base; level++) {
      const arrival = capacities[level]! / sizeRatio;
      if (compaction === "tiered") for (let run = 0; run < half; run++) addRun(level, arrival, false);
      else addRun(level, isLeveled ? capacities[level]! : half * arrival, false);
    }
    return state;
  }
  const { levels: preloadedLevels, sizes: preloadedSizes, nextPageId: preloadedPages } = preload();

  /** Replaces a full memtable, unless the previous one has yet to be flushed. */
  function rotate(state: LsmState): boolean {
    if (state.buffered < memtableRecords || state.immutable !== undefined) return false;
    state.immutable = fileOf(Float64Array.from(state.memtable).sort());
    state.memtable = new Set();
    state.buffered = 0;
    return true;
  }

  /** Returns the job that merges `files`, and the full memtable if `isFlush`, into `level`. */
  function merge(state: LsmState, files: readonly SortedFile[], level: number, isFlush = false): Job<Merge> {
    const inputs = files.map(({ id }) => id);
    // Files that overlap nothing move to the next level without being rewritten.
    const sorted = files.toSorted((a, b) => a.min - b.min);
    if (isLeveled && !isFlush && sorted.every(({ min }, at) => at === 0 || min > sorted[at - 1]!.max))
      return {
        readBytes: 0,
        writeBytes: 0,
        spaceBytes: 0,
        result: { inputs, outputs: sorted, level, isFlush },
      };
    const merged = mergeFiles(isFlush ? [...files, state.immutable!] : files, fileRecords, space);
    const outputs = merged.map((file) => numbered(state, file));
    const writeBytes = sizeOf(outputs) * recordBytes;
    return {
      readBytes: sizeOf(files) * recordBytes,
      writeBytes,
      // The log of a memtable already takes the space that its file needs.
      spaceBytes: files.length === 0 ? 0 : writeBytes,
      result: { inputs, outputs, level, isFlush },
    };
  }

  function planLeveled(state: LsmState): Job<Merge> | undefined {
    const { levels, sizes } = state;
    const scores = levels.map((runs, level) =>
      level === 0 ? runs.length / LEVEL0_TRIGGER : sizes[level]! / (capacities[level]! + 1),
    );
    const level = scores.indexOf(Math.max(...scores));
    if (scores[level]! < 1) return undefined;
    const below = levels[level + 1]![0] ?? [];
    const overlapping = (min: number, max: number): Run => overlapIn(below, min, max);
    let files = levels[level]!.flat();
    if (level > 0) {
      // Choose the file that rewrites the least data in the next level for its size.
      const costs = files.map((file) => sizeOf(overlapping(file.min, file.max)) / recordsIn(file));
      files = [files[costs.reduce((best, cost, at) => (cost < costs[best]! ? at : best), 0)]!];
    }
    const [min, max] = [
      Math.min(...files.map((file) => file.min)),
      Math.max(...files.map((file) => file.max)),
    ];
    return merge(state, [...files, ...overlapping(min, max)], level + 1);
  }

  function planTiered(state: LsmState): Job<Merge> | undefined {
    const level = state.levels.findIndex((runs, at) => runs.length >= sizeRatio + (at === lastLevel ? 1 : 0));
    if (level < 0) return undefined;
    const runs = state.levels[level]!;
    return level === lastLevel
      ? merge(state, runs.flat(), level)
      : merge(state, runs.slice(-sizeRatio).flat(), level + 1);
  }

  function planClassic(state: LsmState): Job<Merge> | undefined {
    const files = state.levels.map((runs) => runs.flat());
    const level = state.sizes.findLastIndex((size, at) => size >= capacities[at]!);
    if (level >= 0) return merge(state, [...files[level]!, ...files[level + 1]!], level + 1);
    return state.immutable && merge(state, files[0]!, 0, true);
  }

  const has = ({ keys }: FileContent, position: number): boolean =>
    keys[countKeysUpTo(keys, position) - 1] === position;
  const unflushedBytes = ({ buffered, immutable }: LsmState): number =>
    (buffered + (immutable?.keys.length ?? 0)) * recordBytes;

  return {
    pageBytes,
    preloadedPages,
    // Runs are immutable, so all replicas share the preloaded ones.
    create: () => ({
      memtable: new Set(),
      buffered: 0,
      immutable: undefined,
      levels: preloadedLevels.map((runs) => [...runs]),
      inserted: new PersistentMap(),
      nextPageId: preloadedPages,
      sizes: [...preloadedSizes],
      compactions: 0,
      absentProbes: 0,
      falsePositives: 0,
    }),
    // A scan merges all runs, and cannot use their Bloom filters.
    read(state, position, pages, isScan) {
      const { memtable, immutable } = state;
      if (!isScan && (memtable.has(position) || (immutable && has(immutable, position)))) return;
      for (const runs of state.levels)
        for (const run of runs) {
          const file = run[countFilesBefore(run, position)];
          if (file === undefined || file.min > position) continue;
          const isFound = has(file, position) || (file.isBase && space.isPreloaded(position));
          if (!isFound && !isScan) {
            state.absentProbes++;
            // A filter always gives the same answer for a key.
            if (hashPosition(position, file.id) >= passRate) continue;
            state.falsePositives++;
          }
          const rank = countKeysUpTo(file.keys, position) + countPreloadedUpTo(file, position);
          const page = file.id + Math.floor(Math.max(0, rank - 1) / pageRecords);
          pages.access(page, page < preloadedPages ? "preloaded" : "written");
          if (isFound && !isScan) return;
        }
    },
    write(state, position) {
      if (!space.isPreloaded(position)) state.inserted.set(position, true);
      state.memtable.add(position);
      state.buffered++;
      return rotate(state);
    },
    whyStalled({ buffered, levels }) {
      if (buffered >= memtableRecords) return "both memtables are full";
      return levels[0]!.length >= maxLevel0Files ? `level 0 has ${levels[0]!.length} files` : undefined;
    },
    plan(state, thread) {
      if (compaction === "classic-leveled") return thread === 0 ? planClassic(state) : undefined;
      if (thread === 0) return state.immutable && merge(state, [], 0, true);
      return isLeveled ? planLeveled(state) : planTiered(state);
    },
    finish(state, { inputs, outputs, level, isFlush }) {
      const { levels, sizes } = state;
      const removed = new Set(inputs);
      for (let at = Math.max(0, level - 1); at <= level; at++) {
        levels[at] = levels[at]!.map((run) => run.filter(({ id }) => !removed.has(id))).filter(
          (run) => run.length > 0,
        );
        sizes[at] = sum(levels[at]!.map(sizeOf));
      }
      sizes[level]! += sizeOf(outputs);
      if (isLeveled && level > 0)
        levels[level] = [(levels[level]![0] ?? []).concat(outputs).sort((a, b) => a.min - b.min)];
      else levels[level]!.unshift(outputs);
      if (inputs.length > 0 && !removed.has(outputs[0]!.id)) state.compactions++;
      if (!isFlush) return;
      state.immutable = undefined;
      rotate(state);
    },
    logBytes: unflushedBytes,
    storedBytes: (state) => sum(state.sizes) * recordBytes + unflushedBytes(state),
    measure: (state) => ({
      live: (space.preloaded + state.inserted.size) * recordBytes,
      unflushed: unflushedBytes(state),
      compactions: state.compactions,
      debt: recordBytes * sum(state.sizes.map((size, level) => Math.max(0, size - 2 * capacities[level]!))),
      absentProbes: state.absentProbes,
      falsePositives: state.falsePositives,
    }),
  };
}

function sizeOf(files: readonly FileContent[]): number {
  return files.reduce((size, file) => size + recordsIn(file), 0);
}

/** Returns the false positive rate of a Bloom filter with the best whole number of hash functions (Bloom 1970). */
function falsePositiveRate(bitsPerKey: number): number {
  if (bitsPerKey === 0) return 1;
  const hashes = Math.max(1, Math.round(bitsPerKey * Math.LN2));
  return pow(1 - exp(-hashes / bitsPerKey), hashes);
}
