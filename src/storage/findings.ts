/** What a run's summary says about its storage engines. */
import { formatNumber, formatPercent, formatTime } from "../base/index.ts";
import { diskOf, type Cluster, type Node } from "../runtime/index.ts";

/** Deferred work is reported if it is more than this fraction of the work that was done. */
export const MAX_DEFERRED = 0.1;

/** The utilization above which a rise in write amplification can saturate a disk. Its I/O can grow tenfold. */
const BUSY = 0.1;

/** For each byte of an update, the merges of a hash index read two more and write one more. */
const MERGE_AMPLIFICATION = 4;

export interface StorageFindings {
  /** One sentence for each system whose writes stalled. */
  readonly stalls: readonly string[];
  /** One sentence for each system whose disk load would be higher in a longer run. */
  readonly deferred: readonly string[];
}

export function formatMegabytes(bytes: number): string {
  return `${formatNumber(bytes / 1e6)} MB`;
}

/** Describes the worst node of each system, at `nowUs`. */
export function findStorageProblems(cluster: Cluster, nowUs: number): StorageFindings {
  const nodes = cluster.nodes.filter(({ device }) => device?.measures.includes("record-bytes"));
  const systems = Array.from(Map.groupBy(nodes, ({ spec }) => spec.shard?.of ?? spec.group).values());
  const worst = (
    measure: string,
    describe: (node: Node, own: Record<string, number>) => string | false,
  ): string[] =>
    systems.flatMap((members) => {
      const [node, own] = members
        .map((one) => [one, one.device!.measure(one, nowUs)] as const)
        .reduce((best, next) => (next[1][measure]! > best[1][measure]! ? next : best));
      return (own[measure]! > 0 && describe(node, own)) || [];
    });
  const isLimited = (node: Node): boolean => {
    const { iops, bytesPerUs } = diskOf(cluster, node);
    return (iops ?? bytesPerUs) !== undefined;
  };
  return {
    stalls: worst("write-stall-time", ({ name, disk }, own) => {
      const { stallReason } = disk.queue!;
      return `${name} accepted no writes for ${formatTime(own["write-stall-time"]!)} in total${stallReason === undefined ? "" : `, and is still stalled because ${stallReason}`}`;
    }),
    deferred: [
      ...worst(
        "unwritten-bytes",
        (node, { "unwritten-bytes": bytes = 0, "engine-bytes": written = 0 }) =>
          isLimited(node) &&
          bytes > MAX_DEFERRED * written &&
          `${node.name} has yet to write ${formatMegabytes(bytes)} from memory`,
      ),
      ...worst(
        "compaction-debt",
        ({ name }, { "compaction-debt": bytes = 0, "record-bytes": written = 0 }) =>
          bytes > MAX_DEFERRED * written && `the compactions of ${name} are ${formatMegabytes(bytes)} behind`,
      ),
      ...worst(
        "outdated-bytes",
        ({ name }, { "disk-busy-time": busyUs = 0, compactions = 0, "live-bytes": live = 0 }) =>
          compactions === 0 &&
          busyUs * MERGE_AMPLIFICATION > nowUs &&
          `${name} has yet to merge its log, which rewrites its ${formatMegabytes(live)} of data`,
      ),
      // Write amplification keeps rising until compactions have rewritten the last level.
      ...worst(
        "disk-busy-time",
        (
          { name },
          {
            "disk-busy-time": busyUs = 0,
            compactions = 0,
            "record-bytes": written = 0,
            "live-bytes": live = 0,
          },
        ) =>
          compactions > 0 &&
          busyUs > BUSY * nowUs &&
          written < live &&
          `the disk of ${name} is ${formatPercent(busyUs / nowUs, 0)} busy, and its compactions may still grow, because the run wrote less than its ${formatMegabytes(live)} of data`,
      ),
    ],
  };
}
