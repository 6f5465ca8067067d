/** Records how a result was computed, so that `lightcone rerun` can compute it again. */
import { statSync } from "node:fs";
import type { Command } from "commander";
import type { Invocation, ResultRecord } from "../../experiments/index.ts";
import { ENGINE } from "../../scenario/index.ts";
import { hashInput } from "../input/hash-input.ts";
import { AtomicFile } from "../output/atomic-file.ts";

/** The commands whose records contain their input, which is a scenario. */
export const SCENARIO_COMMANDS = [
  "capacity",
  "check-determinism",
  "compare",
  "export",
  "fuzz",
  "mitigate",
  "model-check",
  "optimize",
  "rare-event",
  "run",
  "sensitivity",
  "shrink",
  "study",
  "sweep",
  "threshold",
] as const;

/** The commands whose inputs can be huge, so that their records contain only each input's path and hash. */
export const DATA_COMMANDS = ["cache-replay", "check"] as const;

/** A history or key trace that a result was computed from. */
export interface RecordedInput {
  /** The path as the user wrote it, or `-` for standard input. */
  readonly file: string;
  readonly sha256: string;
}

/** The recorded flags that take no value. */
export const RECORDED_SWITCHES: readonly string[] = [
  "--compare",
  "--count-interleavings",
  "--confirm",
  "--explain",
  "--independent",
  "--keep-going",
  "--simulate",
  "--steady-state",
];

/**
 * The flags that determine a result. Result files are untrusted, so `rerun` accepts no other flags from them. Never
 * list a flag that names a file, loads code or connects to a server.
 */
export const RECORDED_FLAGS: readonly string[] = [
  ...RECORDED_SWITCHES,
  "--baseline",
  "--candidate",
  "--capacity",
  "--column",
  "--condition",
  "--confidence",
  "--consistency",
  "--constraint",
  "--format",
  "--gauge",
  "--initial",
  "--max-runs",
  "--max-staleness",
  "--max-states",
  "--metric",
  "--minimize",
  "--model",
  "--policy",
  "--precision",
  "--probability",
  "--rate",
  "--record",
  "--sample",
  "--samples",
  "--scale",
  "--seed",
  "--seeds",
  "--separator",
  "--set",
  "--splits",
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
 * Writes the sidecar of a finished file if it needs one. It includes the file's hash, so that `rerun` detects changes.
 *
 * @throws IoError if the sidecar cannot be written.
 */
export function writeSidecar(file: string, record: ResultRecord): void {
  const sidecar = sidecarOf(file);
  if (sidecar === undefined || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  const hash = hashInput(file);
  const content = hash.ok ? { ...record, sha256: hash.value } : record;
  AtomicFile.save("--out", sidecar, `${JSON.stringify(content, undefined, 2)}\n`);
}

/** Adds the engine version to a scenario that a search found. The scenario already has its seed. */
export function withEngineComment(yaml: string): string {
  return `# Found with ${ENGINE}.\n${yaml}`;
}
