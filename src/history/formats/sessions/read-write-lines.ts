import { decimalValue } from "../number-text.ts";
import { excerptOfLine, HistorySyntaxError } from "../source.ts";
import type { MicroOperation } from "../../transaction.ts";
import type { Value } from "../../value.ts";
import type { SessionHistory, SessionTransaction } from "./session-history.ts";

const LINE = /^\s*([rw])\s*\(([^(),]+),([^(),]+),([^(),]+),([^(),]+)\)\s*$/i;

/** The transaction ID used for the writes of aborted transactions. */
const ABORTED = "-1";

export function isReadWriteLine(line: string): boolean {
  return LINE.test(line);
}

/**
 * Parses the text format of PolySI, Plume, IsoVista and AWDIT, which has one read or write per line:
 * `r(key,value,session,transaction)`. Every key is initially 0.
 */
export function parseReadWriteLines(text: string): SessionHistory {
  const transactions: SessionTransaction[] = [];
  const open = new Map<string, MicroOperation[]>();
  let line = 0;
  for (let start = 0; start < text.length;) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    line++;
    const match = LINE.exec(text.slice(start, end));
    if (match !== null) {
      const [, f, key, value, session, number] = match as unknown as readonly [string, ...string[]];
      const step = [f!.toLowerCase() as "r" | "w", toValue(key!), toValue(value!)] as const;
      const name = `${session!.trim()} ${number!.trim()}`;
      const isAborted = number!.trim() === ABORTED;
      const steps = isAborted ? undefined : open.get(name);
      if (steps === undefined) {
        const newSteps: MicroOperation[] = [step];
        open.set(name, newSteps);
        const type = isAborted ? "fail" : "ok";
        transactions.push({ session: toSession(session!), type, steps: newSteps, line, column: 1 });
      } else {
        steps.push(step);
      }
    } else if (text.slice(start, end).trim() !== "") {
      throw new HistorySyntaxError(start, "this line is neither a read nor a write", {
        found: excerptOfLine(text, start),
        accepted: ["r(key,value,session,transaction)", "w(key,value,session,transaction)"],
      });
    }
    start = end + 1;
  }
  return { transactions, initial: 0, notes: [] };
}

function toValue(text: string): Value {
  const bare = text.trim();
  if (/^[+-]?\d+$/.test(bare)) return decimalValue(bare);
  return bare === "null" || bare === "nil" ? null : bare;
}

function toSession(text: string): number | string {
  const value = toValue(text);
  return typeof value === "number" ? value : text.trim();
}
