import { expect, it } from "vitest";
import { TRANSACTION_LEVELS } from "../../../src/checkers/index.ts";
import { checkTransactions, type TransactionStyle } from "../../../src/checkers/transactions/index.ts";
import { toOperations, type HistoryEntry, type Value } from "../../../src/history/index.ts";
import { scaledRuns } from "../../thorough.ts";
import { createDraw } from "../random-history.ts";
import { randomTransactions } from "./random-transactions.ts";

const NAMES = TRANSACTION_LEVELS.map(({ name }) => name);
const SHAPE = { transactions: 6, processes: 3, length: 3, stale: 15, torn: 15, wild: 0, info: 12, fail: 8 };
const REPEATED = -7;

type Step = readonly [string, Value, Value];

it.each<TransactionStyle>(["list-append", "rw-register"])(
  "repeating values that are never read does not change any verdict: %s",
  (style) => {
    for (let seed = 0; seed < scaledRuns(400); seed++) {
      const draw = createDraw(seed);
      const entries = randomTransactions({ ...SHAPE, style, keys: 1 + draw(3) }, draw);
      const verdicts = (some: readonly HistoryEntry[]): unknown =>
        Object.entries(checkTransactions(toOperations(some), style, NAMES).results).map(
          ([name, { verdict }]) => `${seed} ${name} ${verdict}`,
        );
      expect(verdicts(withRepeated(entries))).toEqual(verdicts(entries));
    }
  },
);

/** Returns the history with all unread values replaced by a single value. */
function withRepeated(entries: readonly HistoryEntry[]): HistoryEntry[] {
  const steps = ({ value }: HistoryEntry): readonly Step[] => value as unknown as readonly Step[];
  const read = new Set(
    entries.flatMap((entry) => steps(entry).flatMap(([f, , value]) => (f === "r" ? [value].flat() : []))),
  );
  return entries.map((entry) => {
    const value = steps(entry).map(([f, key, one]) => [f, key, f === "r" || read.has(one) ? one : REPEATED]);
    return { ...entry, value };
  });
}
