import { addToGroup, isFaultChange, pluralize, valuesOf } from "../../base/index.ts";
import type { NodeId, Note, RecordedEntry } from "../../runtime/index.ts";
import { microOperationsOf, toOperations, TRANSACTION, writeEdn, type Value } from "../../history/index.ts";
import {
  clientsOfStores,
  forwardedUpdates,
  hasNoStore,
  historyMismatchOf,
  keyNames,
  withKeyNames,
} from "../../scenario/index.ts";
import { formatEmbeddedRun } from "./embedded-run.ts";
import type { ExportInput } from "./export-input.ts";

/**
 * Yields the history in Jepsen's format: one EDN map per line, with `:time` in nanoseconds. Keyed operations have
 * `[key value]` pairs as values, as in `jepsen.independent`. Following Jepsen, each fault is written as two `:nemesis`
 * entries, which Lightcone's history parser skips.
 *
 * Multiple systems are merged into one checkable history:
 *
 * - Key `x` of the system `store` becomes `store/x`.
 * - Calls to systems that have no data store are omitted, because their reads return nothing regardless of what was
 *   written.
 * - Calls to an endpoint are omitted if its steps use different keys or values than the history shows.
 * - An outbox may forward an update to a second store that clients also call. The update then appears a second time,
 *   with a separate process and the second store's key.
 */
export function* jepsenLines(exportInput: ExportInput): Generator<string> {
  const { cluster, seed, engine, scenario } = exportInput;
  yield `; ${`${scenario.title}; seed ${seed}; ${engine}`.replaceAll(/\s+/g, " ")}\n`;
  yield `; ${formatEmbeddedRun(exportInput)}\n`;
  const omission = jepsenOmission(cluster);
  if (omission !== undefined) yield `; ${omission}\n`;
  const faults = valuesOf(cluster.notes).filter(isFaultChange);
  const clients = exportedClients(cluster);
  const keyOf = keyNames(cluster);
  const copies = forwardedEntries(cluster);
  const entries = valuesOf(cluster.history)
    .flatMap((entry, index) => (clients.has(entry.node) ? [entry, ...(copies.get(index) ?? [])] : []))
    .map((entry) => renameKeys(entry, keyOf));
  const isKeyed = entries.every(({ key }) => key !== undefined);
  let next = 0;
  for (const entry of entries) {
    while (next < faults.length && faults[next]!.event <= entry.event) yield nemesisLines(faults[next++]!);
    yield writeEdn([isKeyed ? asPair(entry) : entry]);
  }
  while (next < faults.length) yield nemesisLines(faults[next++]!);
}

/** Returns a sentence describing the operations that the Jepsen history omits, or undefined if it is complete. */
export function jepsenOmission(cluster: ExportInput["cluster"]): string | undefined {
  const clients = exportedClients(cluster);
  const invoked = valuesOf(cluster.history).filter(({ type }) => type === "invoke");
  const exportedCount = invoked.filter(({ node }) => clients.has(node)).length;
  if (exportedCount === invoked.length) return undefined;
  const mismatch = historyMismatchOf(cluster);
  const reason = mismatch === undefined ? " to systems without a store" : `: ${mismatch}`;
  return `The history has ${pluralize(exportedCount, "operation")} and omits ${pluralize(invoked.length - exportedCount, "call")}${reason}.`;
}

function exportedClients(cluster: ExportInput["cluster"]): ReadonlySet<NodeId> {
  const clients = hasNoStore(cluster) ? [] : Array.from(clientsOfStores(cluster));
  return new Set(clients.filter((id) => cluster.nodes[id]!.spec.historyMismatch === undefined));
}

/**
 * An update that a client sends to one store can be forwarded to others, for example by an outbox. This copies the
 * history entries of such an update, once for each store that it is forwarded to. Returns the copies keyed by the index
 * of the original entry.
 */
function forwardedEntries(cluster: ExportInput["cluster"]): ReadonlyMap<number, readonly RecordedEntry[]> {
  const history = valuesOf(cluster.history);
  const first = history.reduce((max, { process }) => Math.max(max, process), 0) + 1;
  const processes = new Map<string, number>();
  const copies = new Map<number, RecordedEntry[]>();
  for (const { to, update } of forwardedUpdates(withKeyNames(toOperations(history), cluster), cluster)) {
    const name = `${to} ${update.process}`;
    if (!processes.has(name)) processes.set(name, first + processes.size);
    for (const index of [update.invokeEntry, update.completeEntry].filter((one) => one >= 0)) {
      const type = index === update.invokeEntry ? "invoke" : update.type;
      const copy = { ...history[index]!, type, node: to, process: processes.get(name)! } as const;
      addToGroup(copies, index, copy);
    }
  }
  return copies;
}

/** Renames the key of an entry, or the keys of its micro-operations. */
function renameKeys(entry: RecordedEntry, keyOf: ReturnType<typeof keyNames>): RecordedEntry {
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
