import type { DocumentData } from "../fuzz/subject.ts";
import { fewer } from "./fewer.ts";
import { numberIn, numbersIn, renamed, swapped } from "./names.ts";
import type { Entry, Sketch } from "./sketch.ts";

/**
 * Replaces faults with an extra client that is pinned to another replica. Reading from another replica can reproduce
 * the staleness that a fault caused.
 */
export function* withClientElsewhere(sketch: Sketch, replicas: readonly string[]): Iterable<Sketch> {
  const workload = sketch.rest["workload"] as DocumentData | undefined;
  const clients = workload?.["clients"] ?? 1;
  if (workload === undefined || typeof clients !== "number" || sketch.faults.length === 0) return;
  const client = `c${clients + 1}`;
  for (const faults of fewer(sketch.faults))
    for (const [index, entry] of sketch.script.entries())
      for (const target of replicas.slice(1)) {
        const overrides = { ...(workload["overrides"] as DocumentData | undefined), [client]: { target } };
        const rest = { ...sketch.rest, workload: { ...workload, clients: clients + 1, overrides } };
        const script = sketch.script.with(index, { ...entry, what: { ...entry.what, client } });
        yield { ...sketch, rest, faults, script };
      }
}

/**
 * Swaps pairs of clients. Simultaneous operations are then sorted by client, and values are renumbered in order of use.
 */
export function* withClientsSwapped(sketch: Sketch): Iterable<Sketch> {
  const { clients = 1 } = (sketch.rest["workload"] ?? {}) as { readonly clients?: unknown };
  if (typeof clients !== "number") return;
  for (let other = 2; other <= clients; other++)
    for (let one = 1; one < other; one++) {
      const nameOf = swapped(`c${one}`, `c${other}`);
      const script = sketch.script.map((entry) => ({
        ...entry,
        what: renamed(entry.what, nameOf) as DocumentData,
      }));
      yield { ...sketch, rest: renamed(sketch.rest, nameOf) as DocumentData, script: inOrder(script) };
    }
}

function inOrder(script: readonly Entry[]): readonly Entry[] {
  const rank = ({ what }: Entry): number => numberIn(what["client"] as string, "c") ?? 0;
  const sorted = script.toSorted((a, b) => a.atUs - b.atUs || rank(a) - rank(b));
  const values = Array.from(new Set(sorted.flatMap(({ what }) => numbersIn(what))));
  return sorted.map((entry) => ({ ...entry, what: renumbered(entry.what, values) as DocumentData }));
}

function renumbered(value: unknown, values: readonly number[]): unknown {
  if (typeof value === "number") return values.indexOf(value) + 1;
  if (Array.isArray(value)) return value.map((item) => renumbered(item, values));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, renumbered(part, values)]));
}
