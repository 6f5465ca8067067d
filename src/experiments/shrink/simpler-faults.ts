import type { RawScenario } from "../fuzz/fuzz-target.ts";

/** Fault kinds, simplest first. */
const KINDS = [
  "crash",
  "pause",
  "isolate",
  "cut",
  "partition",
  "slow-link",
  "packet-loss",
  "duplicate",
  "reorder",
  "disk-slow",
];

export function rankOfFault(fault: RawScenario): number {
  const rank = KINDS.findIndex((kind) => kind in fault);
  return rank < 0 ? KINDS.length : rank;
}

/**
 * Yields replacements for a fault, simplest first: a simpler kind on one node or link, or the same kind with fewer
 * nodes or a lower probability.
 */
export function* simplerFaults(fault: RawScenario, replicas: readonly string[]): Iterable<RawScenario> {
  const rank = rankOfFault(fault);
  for (const kind of ["crash", "pause", "isolate"])
    if (rank >= KINDS.indexOf(kind)) for (const name of replicas) yield { [kind]: name };
  if (rank > KINDS.indexOf("crash")) yield { crash: "all" };
  if (rank >= KINDS.indexOf("cut"))
    for (const from of replicas) for (const to of replicas) if (from !== to) yield { cut: [from, to] };
  yield* withFewerNodes(fault);
  yield* withLowerProbability(fault);
}

/**
 * Yields variants of a fault with one of its node lists simplified. A variant either drops a node (`[n1, n2]` becomes
 * `[n1]`) or unwraps a list of one (`[n1]` becomes `n1`).
 */
function* withFewerNodes(fault: RawScenario): Iterable<RawScenario> {
  for (const [key, value] of Object.entries(fault))
    for (const fewer of shorterSelectors(value)) yield { ...fault, [key]: fewer };
}

function* shorterSelectors(value: unknown): Iterable<unknown> {
  if (!Array.isArray(value)) return;
  const list: readonly unknown[] = value;
  if (list.length === 1) yield list[0];
  if (list.every((item) => typeof item === "string") && list.length > 1)
    for (const index of list.keys()) yield list.toSpliced(index, 1);
  for (const [index, item] of list.entries())
    for (const fewer of shorterSelectors(item)) yield list.with(index, fewer);
}

function* withLowerProbability(fault: RawScenario): Iterable<RawScenario> {
  const { probability } = fault;
  if (typeof probability !== "number") return;
  for (let tenths = 1; tenths / 10 < probability; tenths++) yield { ...fault, probability: tenths / 10 };
}
