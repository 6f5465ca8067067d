/** Digests of results, with which `lightcone rerun` tells whether it has reproduced one. */
import { createHash } from "node:crypto";

/** The SHA-256 hash of a result in hexadecimal, or null if the command stopped early. */
export type ResultDigest = string | null;

let collected: ResultDigest[] | undefined;

/**
 * Returns the digest to store in a result's record, and reports it to `collectDigests`. A command calls this once per
 * result, whatever its output format.
 *
 * @param result - The result, without anything that depends on the wall clock, the machine or an unrecorded flag.
 *   Fields named `engine` are ignored, so that a later version can reproduce the result.
 * @param isComplete - False if a time limit, a signal or a similar event stopped the command.
 */
export function digestResult(result: unknown, isComplete: boolean): ResultDigest {
  const digest = isComplete
    ? createHash("sha256").update(JSON.stringify(result, withoutEngine)).digest("hex")
    : null;
  collected?.push(digest);
  return digest;
}

function withoutEngine(key: string, value: unknown): unknown {
  return key === "engine" ? undefined : value;
}

/** Runs a command and returns the digests of its results, in order. */
export async function collectDigests(runCommand: () => Promise<unknown>): Promise<ResultDigest[]> {
  const digests: ResultDigest[] = [];
  collected = digests;
  try {
    await runCommand();
    return digests;
  } finally {
    collected = undefined;
  }
}
