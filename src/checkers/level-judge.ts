import { toOperations, type HistoryEntry, type Operation } from "../history/index.ts";
import { checkLevels } from "./check-levels.ts";
import type { LevelsReport } from "./level-result.ts";
import { findModel } from "./models/index.ts";

/**
 * Judges one history in several questions, so that whoever asks can show each answer as it comes. It is made for a
 * thread of its own: a check blocks until it has a verdict or exhausts its step budget.
 */
export interface LevelJudge {
  /** Begins anew with no entries. `callers` are the names of those who call, by process. */
  begin(model: string, callers: Readonly<Record<number, string>>): void;
  /** The next entries of the history: long ones come in portions. */
  add(entries: readonly HistoryEntry[]): void;
  /** The verdicts under levels of the history's family; `unknown` where the default step budget did not suffice. */
  judge(names: readonly string[]): LevelsReport;
}

/** Creates a checker that counts steps, so its verdicts do not depend on the speed of the machine. */
export function createLevelJudge(): LevelJudge {
  let model = "";
  let callers: Readonly<Record<number, string>> = {};
  let entries: HistoryEntry[] = [];
  let operations: readonly Operation[] | undefined;
  return {
    begin(name, names) {
      model = name;
      callers = names;
      entries = [];
      operations = undefined;
    },
    add(more) {
      for (const entry of more) entries.push(entry);
      operations = undefined;
    },
    judge(names) {
      const found = findModel(model);
      if (!found.ok) throw new Error(found.error.problem);
      operations ??= toOperations(entries);
      return checkLevels(operations, found.value, names, {
        callerOf: ({ process }) => callers[process] ?? `process ${process}`,
      });
    },
  };
}
