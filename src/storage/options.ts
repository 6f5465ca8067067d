/** The `storage` key of a store. See docs/storage.md. */
import * as z from "zod";
import { bytes, positiveDuration, wholeNumber, type OptionProblem } from "../runtime/index.ts";

const MAX_DATA_BYTES = 1e14;
/** Each file of an LSM tree is an object, so their number must be bounded. */
const MAX_INITIAL_FILES = 200_000;

const size = (min: number, text: string) =>
  bytes.refine((value) => value >= min, `the size must be at least ${text}`).transform(Math.round);

const common = (pageSize: string) => ({
  dataSize: bytes
    .refine((value) => value <= MAX_DATA_BYTES, "the size must be at most 100TB")
    .prefault("0B")
    .describe(
      "Data that each replica holds when the run starts, in records of `valueSize`. A client's key is one of these records unless its number is higher than their count.",
    ),
  cacheSize: bytes
    .prefault("128MiB")
    .describe(
      "Memory for cached pages: the buffer pool or block cache, and the operating system's cache. It is full when the run starts, and empty after a crash.",
    ),
  pageSize: size(512, "512B")
    .prefault(pageSize)
    .describe("Size of one random read. If a record is larger, every page has the size of a record."),
});

const keyOrder = z
  .enum(["hashed", "numeric"])
  .default("hashed")
  .describe(
    "Order of the keys on disk. With `hashed`, it is random, as with UUIDs. With `numeric`, k1 is next to k2, as with an auto-increment column.",
  );

const btree = z.strictObject({
  engine: z.literal("btree").describe("A B-tree that updates pages in place, as in InnoDB."),
  ...common("8KiB"),
  keyOrder,
  indexes: wholeNumber(0, 64)
    .prefault(0)
    .describe("Number of secondary indexes. Every write changes all of them."),
  checkpointInterval: positiveDuration
    .prefault("60s")
    .describe("Time from the first change of a page until all changed pages are written to disk."),
});

const lsm = z.strictObject({
  engine: z.literal("lsm").describe("A log-structured merge tree, as in RocksDB."),
  ...common("4KiB"),
  keyOrder,
  compaction: z
    .enum(["leveled", "tiered", "classic-leveled"])
    .default("leveled")
    .describe(
      "`leveled` merges one file at a time into the next level, as in RocksDB. `tiered` merges `sizeRatio` runs into one. `classic-leveled` rewrites a whole level whenever data arrives in it.",
    ),
  memtableSize: size(1_000, "1kB")
    .prefault("64MiB")
    .describe(
      "Size at which the memtable is flushed. With leveled compaction, it is also the size of a file.",
    ),
  sizeRatio: wholeNumber(2, 32)
    .prefault(10)
    .describe("Factor by which each level is larger than the one above."),
  levels: wholeNumber(2, 64)
    .prefault(7)
    .describe("Maximum number of levels. The last one has no size limit."),
  maxLevel0Files: wholeNumber(5)
    .optional()
    .describe("Number of files in level 0 at which writes stall until a compaction ends. Default: 36."),
  bloomBitsPerKey: z
    .number()
    .min(0)
    .max(64)
    .default(10)
    .describe("Bits per key in each file's Bloom filter. With 0, there are no filters."),
});

const hash = z.strictObject({
  engine: z.literal("hash").describe("An append-only log with a hash index in memory, as in Bitcask."),
  ...common("4KiB"),
});

export const storageSchema = z.discriminatedUnion("engine", [btree, lsm, hash]);

/** Sizes are in bytes, and times in microseconds. */
export type StorageOptions = z.output<typeof storageSchema>;
export type BTreeOptions = z.output<typeof btree>;
export type LsmOptions = z.output<typeof lsm>;
export type HashOptions = z.output<typeof hash>;

/** Validates combinations of the options with each other and with the disk's size, in bytes. */
export function storageProblems(options: StorageOptions, diskBytes = Infinity): OptionProblem[] {
  const problems: OptionProblem[] = [];
  if (options.dataSize > diskBytes)
    problems.push({
      option: "dataSize",
      problem: "the data does not fit on the disk",
      found: `${options.dataSize}B`,
      accepted: [`at most \`disk.size\`, which is ${diskBytes}B`],
    });
  if (options.engine !== "lsm") return problems;
  const { compaction, dataSize, memtableSize, maxLevel0Files, sizeRatio } = options;
  if (compaction === "leveled" && dataSize / memtableSize > MAX_INITIAL_FILES)
    problems.push({
      option: "memtableSize",
      problem: `\`dataSize\` would need more than ${MAX_INITIAL_FILES} files of this size`,
      found: `${memtableSize}B`,
      accepted: [`at least ${Math.ceil(dataSize / MAX_INITIAL_FILES)}B`],
    });
  if (maxLevel0Files === undefined) return problems;
  const found = String(maxLevel0Files);
  if (compaction === "classic-leveled")
    problems.push({
      option: "maxLevel0Files",
      problem: "`classic-leveled` compaction has only one file in each level",
      found,
      accepted: ["compaction: leveled", "compaction: tiered"],
    });
  else if (compaction === "tiered" && maxLevel0Files < sizeRatio)
    problems.push({
      option: "maxLevel0Files",
      problem: "writes would stall before level 0 has enough files for a compaction",
      found,
      accepted: [`at least \`sizeRatio\`, which is ${sizeRatio}`],
    });
  return problems;
}
