import type { MeasuredSpan, ProgramMetric } from "../runtime/index.ts";
import { formatMegabytes, MAX_DEFERRED } from "./findings.ts";

const NO_QUEUE = "none of these nodes has `storage`, `disk.iops` or `disk.bandwidth`";
const NO_ENGINE = "none of these nodes has `storage`";

type Total = (span: MeasuredSpan, measure: string) => number | null;

const increase: Total = (span, measure) => span.increase(measure);
const atEnd: Total = (span, measure) => span.atEnd(measure);

function counter(name: string, description: string): ProgramMetric {
  return { name, kind: "counter", measure: name, description };
}

/** Returns a metric that divides two totals. It is unknown if the divisor is 0, for the reason `whyZero`. */
function ratio(
  name: string,
  description: string,
  total: Total,
  [dividend, ...divisors]: readonly [string, ...string[]],
  whyZero: string,
) {
  const divisorOf = (span: MeasuredSpan): number =>
    divisors.reduce((sum, measure) => sum + (total(span, measure) ?? 0), 0);
  return {
    name,
    kind: "derived",
    description,
    compute: (span) => (divisorOf(span) === 0 ? null : total(span, dividend)! / divisorOf(span)),
    whyUnknown: (span) =>
      total(span, dividend) === null ? NO_ENGINE : divisorOf(span) === 0 ? whyZero : undefined,
  } satisfies ProgramMetric;
}

const writeAmplification = ratio(
  "write-amplification",
  "Bytes that the storage engine wrote in flushes, compactions and page writes, per byte of records written. The write-ahead log is not counted. Unknown if the engine wrote nothing.",
  increase,
  ["engine-bytes", "record-bytes"],
  "no record was written",
);

const whyUnwritten = (span: MeasuredSpan): string | undefined =>
  span.increase("engine-bytes") === 0 && span.increase("record-bytes") !== 0
    ? "all writes were still in memory, so a longer run is needed"
    : undefined;

/** The metrics of disks and storage engines. */
export const STORAGE_METRICS: readonly ProgramMetric[] = [
  {
    name: "disk-utilization",
    kind: "derived",
    isFraction: true,
    description: "The fraction of time in which the busiest disk was at its `iops` or `bandwidth`.",
    compute(span) {
      const busyUs = span.nodes.flatMap(
        (node) => (node.device && span.increase("disk-busy-time", [node])) ?? [],
      );
      return busyUs.length === 0 ? null : Math.min(1, Math.max(...busyUs) / span.durationUs);
    },
    whyUnknown: (span) => (span.increase("disk-busy-time") === null ? NO_QUEUE : undefined),
  },
  counter("disk-reads", "Read operations that were sent to disks. An operation has at most 256 KiB."),
  counter("disk-writes", "Write operations that were sent to disks, including those of the log."),
  counter(
    "disk-bytes-read",
    "Bytes of the reads that were sent to disks, including those that still wait in the queue.",
  ),
  counter(
    "disk-bytes-written",
    "Bytes of the writes that were sent to disks, including the log and those that still wait in the queue.",
  ),
  {
    ...writeAmplification,
    compute: (span) => (whyUnwritten(span) === undefined ? writeAmplification.compute(span) : null),
    whyUnknown: (span) => whyUnwritten(span) ?? writeAmplification.whyUnknown(span),
    note(span) {
      const bytes = span.atEnd("unwritten-bytes")!;
      return bytes > MAX_DEFERRED * span.increase("engine-bytes")!
        ? `does not include ${formatMegabytes(bytes)} that were still in memory`
        : "";
    },
  },
  ratio(
    "read-amplification",
    "Pages read from disk per key that was read. Cached pages are not counted.",
    increase,
    ["key-read-pages", "key-reads"],
    "no key was read",
  ),
  ratio(
    "space-amplification",
    "Bytes that the storage engine holds per byte of current records, at the end of the time span.",
    atEnd,
    ["stored-bytes", "live-bytes"],
    "there are no records",
  ),
  {
    ...ratio(
      "page-hit-ratio",
      "The fraction of the pages used by reads and writes that were in the storage engine's cache.",
      increase,
      ["page-hits", "page-hits", "page-misses"],
      "no page was used",
    ),
    isFraction: true,
  },
  {
    ...ratio(
      "leaf-fill",
      "How full the leaves of a B-tree are at the end of the time span, not counting secondary indexes.",
      atEnd,
      ["live-bytes", "leaf-capacity"],
      "the engine is not a B-tree",
    ),
    isFraction: true,
  },
  {
    ...ratio(
      "bloom-false-positive-rate",
      "The fraction of the lookups in an LSM file without the key that its Bloom filter did not prevent.",
      increase,
      ["false-positives", "absent-probes"],
      "no read reached a file without its key",
    ),
    isFraction: true,
  },
  counter(
    "compactions",
    "Compactions that storage engines finished. Moving a file to the next level is not counted.",
  ),
  counter("write-stalls", "The number of times that a storage engine stopped accepting writes."),
  {
    ...counter(
      "write-stall-time",
      "Time in which a storage engine accepted no writes, summed over the nodes.",
    ),
    unit: "ms",
  } as ProgramMetric,
];
