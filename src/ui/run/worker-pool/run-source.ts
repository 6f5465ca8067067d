import { err, ok, type Result } from "../../../base/index.ts";
import type { SweepSet, SweepSource } from "../../../experiments/index.ts";
import type { RunPosition } from "../../../scenario/index.ts";
import type { SavedRun } from "../../../session/index.ts";
import { galleryText, scenarioFile } from "../../shared/catalog/scenarios.ts";
import { DEFAULT_SAVED_VIEW } from "../link/link-state.ts";
import { readLink } from "../link/read-link.ts";
import { linkHash } from "../link/write-link.ts";
import { runHash, type Settings } from "../../shared/navigation/route.ts";

/**
 * Identifies the scenario that an experiment (such as a parameter sweep) runs, with an optional seed and setting
 * overrides. These values come from the page's URL.
 */
export interface ScenarioRef {
  /** The name of a gallery scenario, or `x/` followed by the payload of a share link, which encodes a whole run. */
  readonly of: string;
  readonly seed?: string;
  readonly set?: Settings;
}

/** An experiment's scenario, with a way to link to its individual runs. */
export interface RunSource {
  readonly source: SweepSource;
  /** Whether the scenario is in the gallery, so its text ships with Lightcone. */
  readonly isInGallery: boolean;
  /**
   * Returns the URL fragment of a single run with additional settings. By default, the run uses the source's seed and
   * opens at its start.
   */
  hashOf(set: SweepSet, seed?: string, moment?: RunPosition): Promise<string>;
}

export async function loadRunSource(ref: ScenarioRef): Promise<Result<RunSource, string>> {
  return ref.of.startsWith("x/") ? fromLink(ref) : fromGallery(ref);
}

async function fromGallery({
  of: name,
  seed: defaultSeed,
  set: common = [],
}: ScenarioRef): Promise<Result<RunSource, string>> {
  const file = await scenarioFile(name);
  if (file === undefined) return err(`There is no scenario "${name}".`);
  return ok({
    source: { file: file.file, text: file.text, set: common },
    isInGallery: true,
    hashOf: async (set, seed = defaultSeed, startAt) =>
      runHash({
        name,
        set: [...common, ...set],
        ...(seed === undefined ? {} : { seed }),
        ...(startAt === undefined ? {} : positionParams(startAt)),
      }),
  });
}

async function fromLink({ of, set: common = [] }: ScenarioRef): Promise<Result<RunSource, string>> {
  const read = await readLink(of.slice(2), galleryText);
  if (!read.ok) return err(`${read.error}.`);
  const { run } = read.value.state;
  if (run.shown !== 0)
    return err("This link points to a branch. Open it on the run page, and start the experiment from there.");
  const { file, text, engine } = run;
  const source = { file, text, set: [...run.set, ...common] };
  return ok({
    source,
    isInGallery: false,
    hashOf: (set, seed = run.seed, { atUs, event } = { atUs: 0 }) =>
      generatedRunHash({ engine, file, text, seed, set: [...source.set, ...set] }, atUs, event),
  });
}

/** Returns a URL fragment that opens a scenario that an experiment has generated, such as a counterexample. */
export function generatedRunHash(
  scenario: Pick<SavedRun, "engine" | "file" | "text" | "seed"> & Partial<SavedRun>,
  timeUs: number,
  event?: number,
): Promise<string> {
  const run = { lightcone: "run", version: 1, set: [], branches: [], shown: 0, ...scenario } as const;
  const position = { timeUs, ...(event !== undefined && { event }), view: DEFAULT_SAVED_VIEW };
  return linkHash({ run, position: { ...position, selection: { kind: "none" } } }, undefined);
}

function positionParams({ atUs, event }: RunPosition): { readonly at: string; readonly event?: string } {
  return { at: `${atUs / 1e6}s`, ...(event === undefined ? {} : { event: String(event) }) };
}
