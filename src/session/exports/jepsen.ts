import { counted, valuesOf } from "../../base/index.ts";
import type { NodeId, Note, RecordedEntry } from "../../cluster/index.ts";
import { microOperationsOf, TRANSACTION, writeEdn, type Value } from "../../history/index.ts";
import { clientsOfStores, hasNoStore, keyNames } from "../../scenario/index.ts";
import { carriedLine } from "./carried-run.ts";
import type { ExportFacts } from "./facts.ts";

/**
 * The history as Jepsen stores it: one EDN map a line, `:time` in nanoseconds. Values of keyed operations are pairs
 * `[key value]`, as `jepsen.independent` writes them. Faults are entries of the process `:nemesis`, two each, as Jepsen
 * pairs them: our own reader leaves them out.
 *
 * Several systems make one history that can be checked: the key `x` of `store` is `store/x`, and calls to systems that keep no
 * data are left out, for their reads return nothing whatever was written.
 */
export function* jepsenLines(facts: ExportFacts): Generator<string> {
  const { cluster, seed, engine, scenario } = facts;
  yield `; ${`${scenario.title}; seed ${seed}; ${engine}`.replaceAll(/\s+/g, " ")}\n`;
  yield `; ${carriedLine(facts)}\n`;
  const omission = jepsenOmission(cluster);
  if (omission !== undefined) yield `; ${omission}\n`;
  const faults = valuesOf(cluster.notes).filter(({ kind }) => kind === "fault" || kind === "fault-end");
  const clients = exportedClients(cluster);
  const keyOf = keyNames(cluster);
  const entries = valuesOf(cluster.history)
    .filter(({ node }) => clients.has(node))
    .map((entry) => withKeyNames(entry, keyOf));
  const isKeyed = entries.every(({ key }) => key !== undefined);
  let next = 0;
  for (const entry of entries) {
    while (next < faults.length && faults[next]!.event <= entry.event) yield nemesisLines(faults[next++]!);
    yield writeEdn([isKeyed ? asPair(entry) : entry]);
  }
  while (next < faults.length) yield nemesisLines(faults[next++]!);
}

/** Returns a sentence about the operations that the Jepsen history omits, or undefined if it has all of them. */
export function jepsenOmission(cluster: ExportFacts["cluster"]): string | undefined {
  const clients = exportedClients(cluster);
  const invoked = valuesOf(cluster.history).filter(({ type }) => type === "invoke");
  const kept = invoked.filter(({ node }) => clients.has(node)).length;
  if (kept === invoked.length) return undefined;
  return `The history has ${counted(kept, "operation")} and omits ${counted(invoked.length - kept, "call")} to systems without a store.`;
}

function exportedClients(cluster: ExportFacts["cluster"]): ReadonlySet<NodeId> {
  return hasNoStore(cluster) ? new Set() : clientsOfStores(cluster);
}

/** Renames the key of an entry, or the keys of its micro-operations. */
function withKeyNames(entry: RecordedEntry, keyOf: ReturnType<typeof keyNames>): RecordedEntry {
  const { f, key, value, node } = entry;
  if (key !== undefined) return { ...entry, key: keyOf(key, node) };
  const steps = f === TRANSACTION ? microOperationsOf(value) : undefined;
  if (steps === undefined) return entry;
  return {
    ...entry,
    value: steps.map(([step, name, part]): Value => [step, keyOf(name as string, node), part]),
  };
}

function asPair({ key, ...entry }: RecordedEntry): Omit<RecordedEntry, "key"> {
  return { ...entry, value: [key!, entry.value] };
}

function nemesisLines({ text, timeUs, kind }: Note): string {
  const f = kind === "fault-end" ? "end" : (/^[a-z][a-z-]*/.exec(text)?.[0] ?? "fault");
  const line = `{:process :nemesis, :type :info, :f :${f}, :value ${JSON.stringify(text)}, :time ${timeUs * 1000}}\n`;
  return line + line;
}
