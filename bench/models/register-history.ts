import { appendFileSync, writeFileSync } from "node:fs";
import { createDraw } from "../../test/checkers/random-history.ts";

const KEYS = 100;
const PROCESSES = 10;

/**
 * Writes a JSON Lines history of reads and unique writes that take effect at invocation. With `hasStaleRead`, one read
 * in the last quarter returns the first value of its key.
 *
 * The history is never held in memory, because a child process inherits the peak memory of its parent.
 */
export function writeRegisterHistory(file: string, operations: number, hasStaleRead: boolean): void {
  const draw = createDraw(7);
  const [first, latest] = [new Map<string, number>(), new Map<string, number>()];
  const open: object[] = [];
  let isStaleDue = hasStaleRead;
  let lines = "";
  writeFileSync(file, "");
  for (let index = 0; index < operations + PROCESSES; index++) {
    const process = index % PROCESSES;
    if (index >= PROCESSES) lines += `${JSON.stringify({ ...open[process], timeUs: 20 * index })}\n`;
    if (index >= operations) continue;
    const [key, f] = [`k${draw(KEYS)}`, draw(2) === 0 ? "read" : "write"];
    if (f === "write") latest.set(key, index);
    if (f === "write" && !first.has(key)) first.set(key, index);
    const isStale: boolean = isStaleDue && f === "read" && index > 0.75 * operations;
    isStaleDue &&= !isStale;
    const value = f === "read" ? null : index;
    lines += `${JSON.stringify({ type: "invoke", process, f, key, value, timeUs: 20 * index + 10 })}\n`;
    open[process] = { type: "ok", process, f, key, value: (isStale ? first : latest).get(key) ?? null };
    if (lines.length < 50_000) continue;
    appendFileSync(file, lines);
    lines = "";
  }
  appendFileSync(file, lines);
}
