import type { SetHistory } from "./set-history.ts";
import { Tally, type ChooseAdd } from "./tally.ts";

/**
 * Returns a causal path from an add to a read, inclusive, with the fewest reads-from edges. Process-order segments have
 * no cost, and only their endpoints are included.
 */
export function findCausalPath(history: SetHistory, choose: ChooseAdd, add: number, read: number): number[] {
  const { process, position, byProcess, processes } = history.layout;
  const tally = new Tally(history, choose);
  /** The number of operations of each process that have been visited or queued. */
  const reached = new Int32Array(processes);
  const looked = new Int32Array(processes);
  const next = new Map<number, readonly number[]>();
  const entries = [read];
  for (const entry of entries) {
    const own = process[entry]!;
    if (own === process[add] && position[entry]! >= position[add]!) return collect(add, entry, next);
    for (; looked[own]! <= position[entry]!; looked[own]!++) {
      const operation = byProcess[own]![looked[own]!]!;
      if (history.reads[operation] === undefined) continue;
      tally.loadRead(operation);
      for (const writer of tally.writers) {
        const newest = tally.newestOf(writer);
        if (reached[writer]! > position[newest]!) continue;
        reached[writer] = position[newest]! + 1;
        next.set(newest, operation === entry ? [entry] : [operation, entry]);
        entries.push(newest);
      }
    }
  }
  return [add, read];
}

function collect(add: number, from: number, next: ReadonlyMap<number, readonly number[]>): number[] {
  const path = from === add ? [] : [add];
  let entry = from;
  for (let steps = next.get(entry); steps !== undefined; steps = next.get(entry)) {
    path.push(entry, ...steps.slice(0, -1));
    entry = steps.at(-1)!;
  }
  path.push(entry);
  return path;
}
