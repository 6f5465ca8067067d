/**
 * The web worker that checks histories. Depending on its name, it checks the history of a run against consistency models,
 * or reads and checks a history file. Separate scripts would each bundle a copy of the checkers.
 */
import { expose } from "comlink";
import { createLevelChecker } from "../src/checkers/index.ts";
import type { checkHistoryBlob } from "./history.web.ts";

expose(self.name === "lightcone consistency checker" ? createLevelChecker() : checkFile);

async function checkFile(...args: Parameters<typeof checkHistoryBlob>): ReturnType<typeof checkHistoryBlob> {
  return (await import("./history.web.ts")).checkHistoryBlob(...args);
}
