/** Results by `resultKey`. Runs are deterministic, so a result stays valid for as long as its key does. */
export type ResultTable = Map<string, unknown>;

/** The results behind the tools' examples and the key figures. `npm run precompute` writes these files. */
const PRECOMPUTED = import.meta.glob<Record<string, unknown>>("/precomputed/*.js", { import: "default" });

/** The most results that a table keeps. It is more than any search needs to resume. */
const MAX_RESULTS = 2_000;

const tables = new Map<string, Promise<ResultTable>>();

/** Returns the table with this name. It starts with the contents of `precomputed/NAME.js`, if that file can be loaded. */
export function openResultTable(name: string): Promise<ResultTable> {
  const load = async (): Promise<ResultTable> =>
    new Map(Object.entries((await PRECOMPUTED[`/precomputed/${name}.js`]?.().catch(() => undefined)) ?? {}));
  if (!tables.has(name)) tables.set(name, load());
  return tables.get(name)!;
}

/** Adds a result to a table, and evicts the oldest one if the table is full. */
export function storeResult(table: ResultTable, key: string, result: unknown): void {
  table.set(key, result);
  if (table.size > MAX_RESULTS) table.delete(table.keys().next().value!);
}
