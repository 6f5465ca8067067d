import { decimalValue } from "../number-text.ts";
import { excerptOfLine, HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

const STEP = /^\s*([rw])[ \t]+(-?\d+)[ \t]+(-?\d+)\s*$/;

export function isSeparatedStep(line: string): boolean {
  return STEP.test(line);
}

/**
 * Parses AWDIT's test format: one `r key value` or `w key value` per line, with `-----` between transactions and
 * `=====` between sessions. Every value that is read is also written in the file.
 */
export function parseSeparatedSessions(text: string): SessionHistory {
  const transactions: SessionTransaction[] = [];
  let steps: MicroOperation[] | undefined;
  let session = 1;
  let start = 0;
  for (const [index, line] of text.split("\n").entries()) {
    const step = STEP.exec(line);
    if (step !== null) {
      if (steps === undefined) {
        steps = [];
        transactions.push({ session, type: "ok", steps, line: index + 1, column: 1 });
      }
      steps.push([step[1] as "r" | "w", decimalValue(step[2]!), decimalValue(step[3]!)]);
    } else if (/^\s*=+\s*$/.test(line)) {
      steps = undefined;
      session++;
    } else if (/^\s*-+\s*$/.test(line)) {
      steps = undefined;
    } else if (line.trim() !== "") {
      throw new HistorySyntaxError(start, "this line is not a read, a write or a separator", {
        found: excerptOfLine(text, start),
        accepted: ["r key value", "w key value", "-----", "====="],
      });
    }
    start += line.length + 1;
  }
  return { transactions, initial: null, notes: [] };
}
