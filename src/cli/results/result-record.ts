/** Records how a result was computed, so that `lightcone rerun` can compute it again. */
import { statSync } from "node:fs";
import type { Command } from "commander";
import type { Invocation, ResultRecord } from "../../experiments/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { AtomicFile } from "../output/atomic-file.ts";

/** The commands whose result files record how the result was computed, so that it can be computed again. */
export const RECORDED_COMMANDS = [
  "compare",
  "export",
  "fuzz",
  "model-check",
  "optimize",
  "rare-event",
  "run",
  "sensitivity",
  "shrink",
  "sweep",
  "threshold",
] as const;

/**
 * The flags that determine a result. Result files are untrusted, so `rerun` accepts no other flags from them. Never
 * list a flag that names a file, loads code or connects to a server.
 */
export const RECORDED_FLAGS: readonly string[] = [
  "--baseline",
  "--condition",
  "--confidence",
  "--constraint",
  "--count-interleavings",
  "--explain",
  "--format",
  "--gauge",
  "--keep-going",
  "--max-runs",
  "--max-states",
  "--metric",
  "--minimize",
  "--precision",
  "--probability",
  "--record",
  "--sample",
  "--samples",
  "--seed",
  "--seeds",
  "--set",
  "--splits",
  "--steady-state",
  "--threshold",
  "--trajectories",
  "--until",
  "--vary",
];

/** The part of a command's options that `recordInvocation` adds. */
export interface Invoked {
  readonly invocation: Invocation;
}

/** Collects the recorded flags, as the user wrote them, in the `invocation` field of the command's options. */
export function recordInvocation(command: Command): void {
  const flags: string[] = [];
  command.setOptionValue("invocation", { command: command.name(), flags } satisfies Invocation);
  for (const flag of RECORDED_FLAGS)
    command.on(`option:${flag.slice(2)}`, (value?: string) =>
      flags.push(value === undefined ? flag : `${flag}=${value}`),
    );
}

/**
 * Returns the name of the sidecar file that records how a CSV or NDJSON result was computed. Returns undefined for
 * other formats, which embed that record.
 */
export function sidecarOf(file: string): string | undefined {
  return /\.(csv|ndjson)$/.test(file) ? `${file}.meta.json` : undefined;
}

/**
 * Writes the sidecar of a finished file if it needs one.
 *
 * @throws IoError if the sidecar cannot be written.
 */
export function writeSidecar(file: string, record: ResultRecord): void {
  const sidecar = sidecarOf(file);
  if (sidecar === undefined || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  AtomicFile.save("--out", sidecar, `${JSON.stringify(record, undefined, 2)}\n`);
}

/** Adds the engine version to a scenario that a search found. The scenario already has its seed. */
export function withEngineComment(yaml: string): string {
  return `# Found with ${ENGINE}.\n${yaml}`;
}
