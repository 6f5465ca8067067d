import { toOperations, type HistoryEntry, type Operation } from "../history/index.ts";
import { checkLevels } from "./check-levels.ts";
import type { LevelsReport } from "./level-result.ts";
import { findModel } from "./models/index.ts";

/**
 * Checks one history over several calls, so that the caller can display each verdict as it arrives. Run it on a
 * dedicated thread: a check blocks until it reaches a verdict or exhausts its step budget.
 */
export interface LevelChecker {
  /** Resets the checker to an empty history. `callers` maps process IDs to client names. */
  begin(model: string, callers: Readonly<Record<number, string>>): void;
  /** Appends entries to the history. Long histories arrive in chunks. */
  add(entries: readonly HistoryEntry[]): void;
  /** Checks the named levels of the history's family. A level that exceeds the default step budget is `unknown`. */
  check(names: readonly string[]): LevelsReport;
}

/** Creates a checker that counts steps, so its verdicts do not depend on the speed of the machine. */
export function createLevelChecker(): LevelChecker {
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
    check(names) {
      const found = findModel(model);
      if (!found.ok) throw new Error(found.error.problem);
      operations ??= toOperations(entries);
      return checkLevels(operations, found.value, names, {
        callerOf: ({ process }) => callers[process] ?? `process ${process}`,
      });
    },
  };
}
