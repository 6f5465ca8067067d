import { formatDuration } from "../../base/index.ts";
import type { Luck } from "./random.ts";
import type { DocumentData, SubjectWorkload } from "./subject.ts";

/** The client behavior in one campaign. */
export interface Traffic {
  readonly clients: number;
  readonly operations: number;
  readonly keys: readonly string[];
  /** Maximum time between two operations. */
  readonly gapUs: number;
}

/** Generates the action of a scripted operation. `fresh` is a number that no other operation in the script uses. */
type DrawOperation = (workload: SubjectWorkload, key: string, fresh: number, luck: Luck) => DocumentData;

const register: DrawOperation = ({ mix = { read: 50, write: 40, cas: 10 } }, key, fresh, luck) => {
  const weights: Record<string, number> = {
    ...mix,
    cas: (mix["cas"] ?? 0) + (mix["update"] ?? 0),
    update: 0,
  };
  switch (luck.weighted(weights)) {
    case "read":
      return { read: key };
    case "cas":
      return { cas: [key, luck.between(1, fresh), fresh] };
    case "delete":
      return { delete: key };
    default:
      return { write: [key, fresh] };
  }
};

const drawers: Readonly<Record<string, DrawOperation>> = {
  "key-value": register,
  "write-then-read": ({ kind, kept, keys }, key, fresh, luck) =>
    register({ kind, kept, keys, mix: { read: 50, write: 50 } }, key, fresh, luck),
  counter: (_, key, _fresh, luck) => (luck.chance(0.3) ? { read: key } : { add: [key, luck.between(1, 3)] }),
  set: (_, key, fresh, luck) =>
    luck.chance(0.3)
      ? { read: key }
      : luck.chance(0.6)
        ? { add: [key, luck.between(1, 3)] }
        : { remove: [key, luck.between(1, Math.min(3, fresh))] },
  text: (_, key, fresh, luck) =>
    luck.chance(0.3)
      ? { read: key }
      : luck.chance(0.7)
        ? { insert: [key, luck.below(4), String.fromCharCode(97 + (fresh % 26))] }
        : { delete: [key, luck.below(4), 1] },
  transactions: ({ kept, keys }, key, fresh, luck) => ({
    txn: Array.from({ length: luck.between(1, 5) }, (_, index) => {
      const other = luck.chance(0.5) ? key : luck.pick(keys);
      const write = kept["style"] === "rw-register" ? "w" : "append";
      return luck.chance(0.5) ? ["r", other] : [write, other, fresh + index];
    }),
  }),
};

/** Number of fresh values reserved per transaction, which can write several. */
const NUMBERS_EACH = 5;

/** Fraction of operations that start at the same instant as the previous one. */
const AT_ONCE = 0.15;

/** Generates scripted operations in time order, none later than `untilUs`. */
export function drawScript(
  workload: SubjectWorkload,
  { clients, operations, keys, gapUs }: Traffic,
  untilUs: number,
  luck: Luck,
): { readonly atUs: number; readonly entry: DocumentData }[] {
  const draw = drawers[workload.kind]!;
  const step = workload.kind === "transactions" ? NUMBERS_EACH : 1;
  const script: { atUs: number; entry: DocumentData }[] = [];
  let atUs = 0;
  for (let index = 0; index < operations; index++) {
    if (!luck.chance(AT_ONCE)) atUs += luck.lengthUs(1_000, gapUs);
    if (atUs > untilUs) break;
    const client = `c${luck.between(1, clients)}`;
    const what = draw({ ...workload, keys }, luck.pick(keys), 1 + index * step, luck);
    script.push({ atUs, entry: { at: formatDuration(atUs), client, ...what } });
  }
  return script;
}

/** Returns an update whose success shows that the system has recovered. */
export function lastOperation({ kind, kept }: SubjectWorkload): DocumentData {
  const value = 1_000_000;
  switch (kind) {
    case "counter":
    case "set":
      return { add: ["x", 1] };
    case "text":
      return { insert: ["x", 0, "z"] };
    case "transactions":
      return { txn: [[kept["style"] === "rw-register" ? "w" : "append", "x", value]] };
    default:
      return { write: ["x", value] };
  }
}
