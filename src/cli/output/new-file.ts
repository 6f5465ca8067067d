/** Writes a scenario to standard output, or to a file that must not exist yet. */
import { lstatSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { InvalidInputError, type InputError } from "../../base/index.ts";
import { toWriteError } from "../io-error.ts";

const existsError = (out: string): InputError => ({
  file: "--out",
  line: 0,
  column: 0,
  problem: `${out} already exists, and is never overwritten; choose another file`,
});

/** @throws InvalidInputError if the file exists or its directory does not. Call this before any long work. */
export function rejectExisting(out: string | undefined): void {
  if (out === undefined) return;
  try {
    lstatSync(dirname(out));
    if (lstatSync(out, { throwIfNoEntry: false }) === undefined) return;
  } catch (error) {
    throw new InvalidInputError([toWriteError("--out", out, error as NodeJS.ErrnoException)]);
  }
  throw new InvalidInputError([existsError(out)]);
}

/** @throws InvalidInputError if the file exists or cannot be written. */
export function writeNew(out: string | undefined, text: string): void {
  if (out === undefined) return void process.stdout.write(text);
  try {
    writeFileSync(out, text, { flag: "wx" });
  } catch (error) {
    const cause = error as NodeJS.ErrnoException;
    // A partial file would block the next attempt.
    if (cause.syscall === "write") rmSync(out, { force: true });
    throw new InvalidInputError([
      cause.code === "EEXIST" ? existsError(out) : toWriteError("--out", out, cause),
    ]);
  }
}
