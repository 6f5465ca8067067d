import type { InputError } from "../../base/index.ts";
import { callerName } from "../caller.ts";
import type { LocatedEntry } from "../entry.ts";

/**
 * Validates the pairing of invocations and completions. Reports a completion with no open invocation, an invocation
 * while another is open on the same process, and a completion whose operation or key differs from its invocation.
 */
export function checkPairing(file: string, entries: readonly LocatedEntry[]): InputError[] {
  const errors: InputError[] = [];
  const latest = new Map<number, LocatedEntry>();
  for (const entry of entries) {
    const before = latest.get(entry.process);
    const open = before?.type === "invoke" ? before : undefined;
    const problem =
      entry.type === "invoke" ? checkInvocation(entry, open) : checkCompletion(entry, open, before);
    if (problem !== undefined) errors.push({ file, line: entry.line, column: entry.column, ...problem });
    latest.set(entry.process, entry);
  }
  return errors;
}

type PairingError = Pick<InputError, "problem" | "found" | "accepted">;

function checkInvocation(entry: LocatedEntry, open: LocatedEntry | undefined): PairingError | undefined {
  if (open === undefined) return undefined;
  return {
    problem: `${callerName(entry)} invokes ${entry.f} while its ${open.f} of line ${open.line} is still open`,
    accepted: ["a completion (ok, fail or info) of the earlier operation first"],
  };
}

function checkCompletion(
  entry: LocatedEntry,
  open: LocatedEntry | undefined,
  before: LocatedEntry | undefined,
): PairingError | undefined {
  if (open === undefined) {
    const ended =
      before === undefined ? "" : `: its ${before.f} ended as ${before.type} in line ${before.line}`;
    return {
      problem: `${entry.type} of ${entry.f} by ${callerName(entry)}, which has no open operation${ended}`,
      accepted: ["an invoke of the same process before it"],
    };
  }
  if (open.f !== entry.f) {
    return {
      problem: `${callerName(entry)} completes ${entry.f}, but it invoked ${open.f} in line ${open.line}`,
      found: entry.f,
      accepted: [open.f],
    };
  }
  if (entry.key !== undefined && entry.key !== open.key) {
    return {
      problem: `${callerName(entry)} completes ${entry.f} of key ${entry.key}, but it invoked key ${open.key ?? "(none)"} in line ${open.line}`,
      found: entry.key,
      ...(open.key === undefined ? {} : { accepted: [open.key] }),
    };
  }
  return undefined;
}
