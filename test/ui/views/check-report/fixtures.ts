import {
  checkHistory,
  type ReportedLevel,
  type CheckReport,
  type RecordedEntry,
} from "../../../../src/checkers/report/index.ts";

const operation = (
  process: string,
  f: string,
  value: number,
  fromMs: number,
  toMs: number,
): RecordedEntry[] => [
  { type: "invoke", process, f, value: f === "read" ? null : value, timeUs: fromMs * 1_000 },
  { type: "ok", process, f, value, timeUs: toMs * 1_000 },
];

/** A history in which Bob reads 1 after 2 was written. Carol's read is correct. */
const staleRead: readonly RecordedEntry[] = [
  ...operation("alice", "write", 1, 10, 20),
  ...operation("alice", "write", 2, 30, 40),
  ...operation("carol", "read", 2, 45, 48),
  ...operation("bob", "read", 1, 50, 60),
];

export const staleReadReport: CheckReport = checkHistory(staleRead, "register");
export const violatedLevel: ReportedLevel = staleReadReport.levels["linearizable"]!;

export const withoutTimes: CheckReport = checkHistory(
  staleRead.map(({ type, process, f, value }) => ({ type, process, f, value })),
  "register",
);
