import { formatDuration } from "../../base/index.ts";
import type { FuzzRandom } from "./random.ts";
import type { RawScenario, FuzzWorkload } from "./fuzz-target.ts";

/** The client behavior in one fuzzing campaign (a batch of generated runs). */
export interface Traffic {
  readonly clients: number;
  readonly operations: number;
  readonly keys: readonly string[];
  /** Maximum time between two operations. */
  readonly gapUs: number;
}

/**
 * Generates the action of a scripted operation. `uniqueValue` is a number that no other operation in the script uses.
 */
type DrawOperation = (workload: FuzzWorkload, key: string, fresh: number, random: FuzzRandom) => RawScenario;

const register: DrawOperation = ({ mix = { read: 50, write: 40, cas: 10 } }, key, uniqueValue, rng) => {
  const weights: Record<string, number> = {
    ...mix,
    cas: (mix["cas"] ?? 0) + (mix["update"] ?? 0),
    update: 0,
  };
  switch (rng.weighted(weights)) {
    case "read":
      return { read: key };
    case "cas":
      return { cas: [key, rng.between(1, uniqueValue), uniqueValue] };
    case "delete":
      return { delete: key };
    default:
      return { write: [key, uniqueValue] };
  }
};

const generators: Readonly<Record<string, DrawOperation>> = {
  "key-value": register,
  "write-then-read": ({ kind, preserved, keys }, key, uniqueValue, rng) =>
    register({ kind, preserved, keys, mix: { read: 50, write: 50 } }, key, uniqueValue, rng),
  counter: (_, key, _fresh, rng) => (rng.chance(0.3) ? { read: key } : { add: [key, rng.between(1, 3)] }),
  set: (_, key, uniqueValue, rng) =>
    rng.chance(0.3)
      ? { read: key }
      : rng.chance(0.6)
        ? { add: [key, rng.between(1, 3)] }
        : { remove: [key, rng.between(1, Math.min(3, uniqueValue))] },
  text: (_, key, uniqueValue, rng) =>
    rng.chance(0.3)
      ? { read: key }
      : rng.chance(0.7)
        ? { insert: [key, rng.below(4), String.fromCharCode(97 + (uniqueValue % 26))] }
        : { delete: [key, rng.below(4), 1] },
  transactions: ({ preserved, keys }, key, uniqueValue, rng) => ({
    txn: Array.from({ length: rng.between(1, 5) }, (_, index) => {
      const other = rng.chance(0.5) ? key : rng.pick(keys);
      const write = preserved["style"] === "rw-register" ? "w" : "append";
      return rng.chance(0.5) ? ["r", other] : [write, other, uniqueValue + index];
    }),
  }),
};

/** Number of unique values reserved per transaction, because a transaction can write several. */
const VALUES_PER_TRANSACTION = 5;

/** Fraction of operations that start at the same instant as the previous one. */
const SIMULTANEOUS_FRACTION = 0.15;

/** Generates scripted operations in time order, none later than `untilUs`. */
export function drawScript(
  workload: FuzzWorkload,
  { clients, operations, keys, gapUs }: Traffic,
  untilUs: number,
  rng: FuzzRandom,
): { readonly atUs: number; readonly entry: RawScenario }[] {
  const draw = generators[workload.kind]!;
  const step = workload.kind === "transactions" ? VALUES_PER_TRANSACTION : 1;
  const script: { atUs: number; entry: RawScenario }[] = [];
  let atUs = 0;
  for (let index = 0; index < operations; index++) {
    if (!rng.chance(SIMULTANEOUS_FRACTION)) atUs += rng.durationUs(1_000, gapUs);
    if (atUs > untilUs) break;
    const client = `c${rng.between(1, clients)}`;
    const action = draw({ ...workload, keys }, rng.pick(keys), 1 + index * step, rng);
    script.push({ atUs, entry: { at: formatDuration(atUs), client, ...action } });
  }
  return script;
}

/** Returns an update whose success shows that the system has recovered. */
export function probeOperation({ kind, preserved }: FuzzWorkload): RawScenario {
  const value = 1_000_000;
  switch (kind) {
    case "counter":
    case "set":
      return { add: ["x", 1] };
    case "text":
      return { insert: ["x", 0, "z"] };
    case "transactions":
      return { txn: [[preserved["style"] === "rw-register" ? "w" : "append", "x", value]] };
    default:
      return { write: ["x", value] };
  }
}
