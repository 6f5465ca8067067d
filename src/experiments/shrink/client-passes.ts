import type { RawScenario } from "../fuzz/fuzz-target.ts";
import { shrinkList } from "./primitives.ts";
import { numberIn, numbersIn, mapNames, swapNames } from "./names.ts";
import type { Entry, Sketch } from "./sketch.ts";

/**
 * Replaces faults with an extra client that is pinned to another replica. Reading from another replica can reproduce
 * the staleness that a fault caused.
 */
export function* withPinnedClient(sketch: Sketch, replicas: readonly string[]): Iterable<Sketch> {
  const workload = sketch.rest["workload"] as RawScenario | undefined;
  const clients = workload?.["clients"] ?? 1;
  if (workload === undefined || typeof clients !== "number" || sketch.faults.length === 0) return;
  const client = `c${clients + 1}`;
  for (const faults of shrinkList(sketch.faults))
    for (const [index, entry] of sketch.script.entries())
      for (const target of replicas.slice(1)) {
        const overrides = { ...(workload["overrides"] as RawScenario | undefined), [client]: { target } };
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
      const nameOf = swapNames(`c${one}`, `c${other}`);
      const script = sketch.script.map((entry) => ({
        ...entry,
        what: mapNames(entry.what, nameOf) as RawScenario,
      }));
      yield {
        ...sketch,
        rest: mapNames(sketch.rest, nameOf) as RawScenario,
        script: normalizeScript(script),
      };
    }
}

function normalizeScript(script: readonly Entry[]): readonly Entry[] {
  const rank = ({ what }: Entry): number => numberIn(what["client"] as string, "c") ?? 0;
  const sorted = script.toSorted((a, b) => a.atUs - b.atUs || rank(a) - rank(b));
  const values = Array.from(new Set(sorted.flatMap(({ what }) => numbersIn(what))));
  return sorted.map((entry) => ({ ...entry, what: renumber(entry.what, values) as RawScenario }));
}

function renumber(value: unknown, values: readonly number[]): unknown {
  if (typeof value === "number") return values.indexOf(value) + 1;
  if (Array.isArray(value)) return value.map((item) => renumber(item, values));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, renumber(part, values)]));
}
