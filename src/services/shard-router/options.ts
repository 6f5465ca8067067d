/** The `shards` key of a system, and the `reshard` fault. */
import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../rpc/index.ts";
import {
  identifier,
  probability,
  rate,
  wholeNumber,
  type OptionProblem,
  type Program,
  type ShardPlan,
} from "../../runtime/index.ts";
import { rangeIndexOf, shardIndex, shardLabel, shardOf, sortKey } from "./placement.ts";
import { RING_POINTS } from "../ring-points.ts";

const MAX_SHARDS = 1_000;
const MAX_RING_POINTS = 1_000_000;

const label = z.string().regex(/^[a-z]{1,3}$/, "expected the letters of a shard, such as a or b");

const tables = {
  ranges: z
    .array(
      z.strictObject({
        from: identifier.optional().describe("First key of the range. The first range has none."),
        to: identifier.optional().describe("First key after the range. The last range has none."),
        shard: label
          .optional()
          .describe("Shard of the range. Default: a for the first, b for the second, and so on."),
      }),
    )
    .min(1)
    .optional()
    .describe("With `by: range`, adjacent key ranges in ascending order. Numbers in keys sort numerically."),
  directory: z
    .record(identifier, label)
    .optional()
    .describe(
      "With `by: directory`, the shard of each listed key, such as `{ k1: c }`. Other keys are placed by consistent hashing.",
    ),
};

export const shardsSchema = z.strictObject({
  count: wholeNumber(1, MAX_SHARDS).describe(
    "Number of shards. Those of `db` are the systems `db-a`, `db-b` and so on.",
  ),
  maxCount: wholeNumber(1, MAX_SHARDS)
    .optional()
    .describe(
      "Number of shards that a `reshard` fault can use. All of them run from the start. Default: `count`.",
    ),
  by: z
    .enum(["hash", "consistent-hash", "range", "directory"])
    .default("hash")
    .describe("Placement of keys. `hash` takes the key's hash modulo `count`."),
  virtualNodes: wholeNumber(1, 100_000)
    .optional()
    .describe(
      `With \`by: consistent-hash\` or \`directory\`, the number of points of each shard on the hash ring. Default: ${RING_POINTS}.`,
    ),
  shardKey: z
    .enum(["key", "tenant"])
    .default("key")
    .describe("The part of a request that determines its shard."),
  ...tables,
  scatterGather: probability
    .optional()
    .describe(
      "Fraction of reads that query all shards and wait for the slowest. Such a read fails if any shard fails.",
    ),
  policy: callPolicy
    .optional()
    .describe(
      "Policy of the router's calls, with separate state for each shard. Default: a timeout of 1s if the shards have leaders, and otherwise none.",
    ),
  bug: z
    .enum(["none", "skip-freeze", "skip-epoch"])
    .default("none")
    .describe(
      "Deliberate bug in resharding. `skip-freeze` keeps writing to the old shard while a key is copied. `skip-epoch` lets a shard accept a delayed write for a key that has left.",
    ),
});

export const RESHARD = {
  reshard: identifier.describe("The sharded system whose placement changes."),
  to: wholeNumber(1, MAX_SHARDS).describe("New number of shards, at most the system's `maxCount`."),
  ...tables,
  rate: rate
    .refine((perUs) => perUs > 0, "the rate must be greater than 0")
    .optional()
    .describe("Maximum rate at which a store's keys move. Default: 1000/s."),
};

type Shards = z.output<typeof shardsSchema>;
type Scheme = Shards["by"];
export type Placement = Pick<Shards, "by" | "virtualNodes">;
export type Layout = Pick<Shards, "count" | "ranges" | "directory">;
export type Reshard = Omit<z.output<z.ZodObject<typeof RESHARD>>, "reshard">;

export interface RouterOptions extends Shards {
  /** The names of all shards, including those that are unused at first. */
  readonly systems: readonly string[];
  readonly policy: CallPolicy;
  /** Whether the shards store data, which must move with its keys. */
  readonly isStore: boolean;
}

export function planShards(written: unknown, system: string, program: Program): ShardPlan {
  const shards = written as Shards;
  const { count, maxCount = count, by, shardKey, bug, scatterGather, virtualNodes } = shards;
  const isStore = program.store !== undefined;
  const problems = layoutProblems(by, shards);
  const report = (option: string, problem: string, found: unknown, ...accepted: string[]): void =>
    void problems.push({ option, problem, found: String(found), accepted });
  if (maxCount < count) report("maxCount", "`maxCount` is less than `count`", maxCount, `at least ${count}`);
  if (virtualNodes !== undefined && (by === "hash" || by === "range"))
    report(
      "virtualNodes",
      "`virtualNodes` requires a hash ring",
      `by: ${by}`,
      "by: consistent-hash",
      "by: directory",
    );
  else if ((virtualNodes ?? 0) * maxCount > MAX_RING_POINTS)
    report(
      "virtualNodes",
      `the ring of ${maxCount} shards would be too large`,
      virtualNodes,
      `1 to ${Math.floor(MAX_RING_POINTS / maxCount)}`,
    );
  if (isStore && shardKey === "tenant")
    report("shardKey", "tenants share the keys of a store, so it must be sharded by key", shardKey, "key");
  if (!isStore && bug !== "none")
    report("bug", `the program "${program.name}" has no data to move`, bug, "none");
  if (program.forwarding?.isAsync === true && scatterGather !== undefined)
    report("scatterGather", `the program "${program.name}" serves no reads`, scatterGather);
  const systems = Array.from(
    { length: Math.max(count, maxCount) },
    (_, index) => `${system}-${shardLabel(index)}`,
  );
  // Without a timeout, the router would keep calling a leader that has crashed.
  const policy =
    shards.policy ?? callPolicy.parse(program.replication?.roleOf === undefined ? {} : { timeout: "1s" });
  const options: RouterOptions = { ...shards, systems, policy, isStore };
  return { systems, count, options, problems };
}

export function startsWithKey(options: unknown, shard: string, key: string): boolean {
  const router = options as RouterOptions;
  const { shardKey, count, systems } = router;
  return shardKey === "key"
    ? systems[shardOf(router, router, key)] === shard
    : systems.indexOf(shard) < count;
}

export function unmatchedEntries(layout: unknown, keys: readonly string[]): string[] {
  const { ranges, directory = {} } = layout as Layout;
  if (ranges === undefined) {
    const used = new Set(keys);
    return Object.keys(directory).filter((key) => !used.has(key));
  }
  const used = new Set(keys.map((key) => rangeIndexOf(ranges, key)));
  return ranges.flatMap(({ from, to }, index) =>
    used.has(index)
      ? []
      : `the range${from === undefined ? "" : ` from ${from}`}${to === undefined ? "" : ` to ${to}`}`,
  );
}

export function layoutOf({ to, ranges, directory }: Reshard): Layout {
  return { count: to, ranges, directory };
}

export function reshardProblems(options: unknown, fault: unknown): OptionProblem[] {
  const { by, systems, isStore } = options as RouterOptions;
  const reshard = fault as Reshard;
  const problems = layoutProblems(by, layoutOf(reshard));
  if (reshard.to > systems.length)
    problems.push({
      option: "to",
      problem: `the system has a \`shards.maxCount\` of ${systems.length}`,
      found: String(reshard.to),
      accepted: [`1 to ${systems.length}`],
    });
  if (!isStore && reshard.rate !== undefined)
    problems.push({
      option: "rate",
      problem: "`rate` requires a store, because other systems have no data to move",
      found: "rate",
      accepted: [],
    });
  return problems;
}

function layoutProblems(by: Scheme, layout: Layout): OptionProblem[] {
  const { count, ranges = [], directory = {} } = layout;
  const problems: OptionProblem[] = [];
  const report = (
    option: OptionProblem["option"],
    problem: string,
    found: string,
    ...accepted: string[]
  ): void => void problems.push({ option, problem, found, accepted });
  for (const [key, scheme] of [
    ["ranges", "range"],
    ["directory", "directory"],
  ] as const) {
    if (by === scheme && layout[key] === undefined) report([], `\`by: ${by}\` requires \`${key}\``, by);
    if (by !== scheme && layout[key] !== undefined)
      report(key, `\`${key}\` requires \`by: ${scheme}\``, by, scheme);
  }
  const checkShard = (at: (string | number)[], shard: string): void => {
    if (shardIndex(shard) >= count)
      report(at, `there is no shard ${shard} among ${count}`, shard, `a to ${shardLabel(count - 1)}`);
  };
  for (const [key, shard] of Object.entries(directory)) checkShard(["directory", key], shard);
  const used = new Set<string>();
  ranges.forEach(({ from, to, shard }, index) => {
    const at = ["ranges", index];
    const previous = ranges[index - 1]?.to;
    used.add(shard ?? shardLabel(index));
    checkShard(shard === undefined ? at : [...at, "shard"], shard ?? shardLabel(index));
    if (index === 0) {
      if (from !== undefined)
        report([...at, "from"], `gap: no range has the keys before ${from}`, from, "no `from`");
    } else if (from === undefined || previous === undefined) {
      report(
        at,
        "overlap: only the first range can omit `from`, and only the last can omit `to`",
        "an open range",
      );
    } else if (sortKey(from) !== sortKey(previous)) {
      const problem =
        sortKey(from) > sortKey(previous)
          ? `gap: no range has the keys from ${previous} to ${from}`
          : `overlap: this range starts at ${from}, but the previous one ends at ${previous}`;
      report([...at, "from"], problem, from, previous);
    }
    if (to === undefined) return;
    if (index === ranges.length - 1)
      report([...at, "to"], `gap: no range has the keys from ${to} on`, to, "no `to`");
    else if (from !== undefined && sortKey(to) <= sortKey(from))
      report([...at, "to"], "the range is empty", to, `a key after ${from}`);
  });
  if (problems.length === 0 && ranges.length > 0 && used.size < count)
    report("ranges", `each of the ${count} shards requires a range`, `ranges for ${used.size}`);
  return problems;
}
