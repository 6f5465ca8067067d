import * as z from "zod";
import { ok, isRecord, type InputError, type Result } from "../../../base/index.ts";
import {
  editedFileName,
  isRunFile,
  readRunFile,
  readTraceFile,
  runName,
  type RunInfo,
  type SavedRun,
} from "../../../session/index.ts";
import { toLinkJson } from "./write-link.ts";
import type { LinkState } from "./link-state.ts";
import { positionSchema } from "./position-schema.ts";
import { migratePageState } from "./migrations.ts";

/** Serializes a run in the format that the command line and the session read. The UI state is stored under `page`. */
export function serializeRunFile(state: LinkState): string {
  const { run, link: _, ...page } = toLinkJson(state, undefined);
  return `${JSON.stringify({ ...run, page }, undefined, 1)}\n`;
}

/** Returns a file name such as `first-election.seed-42.run.json`. */
export function runFileName({ fileName, seed }: Pick<RunInfo, "fileName" | "seed">): string {
  return `${runName(fileName, seed)}.run.json`;
}

/**
 * Returns the file name for a saved run that is not open. The name is built from the branch that was displayed when the
 * run was saved and from the main branch's seed.
 */
export function savedFileName({ file, set, branches, shown, seed }: SavedRun): string {
  const named = branches.map(({ name }, index) => ({ id: index + 1, name }));
  const fileName = shown === 0 && set.length === 0 ? file : editedFileName(file, shown, named);
  return runFileName({ fileName, seed });
}

/** Parses a run file or a trace exported by Lightcone. Returns undefined for other text, which may be a scenario. */
export function readFile(
  text: string,
  name: string,
): Result<Partial<LinkState> & Pick<LinkState, "run">, readonly InputError[]> | undefined {
  if (!isRunFile(text)) {
    const embedded = readTraceFile(text, name);
    return embedded?.ok === true ? ok({ run: embedded.value }) : embedded;
  }
  const run = readRunFile(text, name);
  return run.ok ? ok({ run: run.value, ...parsePageState(text) }) : run;
}

const pageSchema = z.object({
  page: z.preprocess(
    (page) => (isRecord(page) ? migratePageState(page) : page),
    z.object({ position: positionSchema, lesson: z.string().exactOptional() }),
  ),
});

/** Parses the UI state in a run file. If it is missing or invalid, the run opens at its start. */
function parsePageState(text: string): Partial<Omit<LinkState, "run">> {
  const read = pageSchema.safeParse(JSON.parse(text.replace(/^\ufeff/, "")));
  return read.success ? read.data.page : {};
}
