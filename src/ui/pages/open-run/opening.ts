import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import { findScenario, galleryText, scenarioFile, scenarioName } from "../../shared/catalog/scenarios.ts";
import { openedFile } from "../../views/file-import/opened-file.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import type { ReadLink } from "../../run/link/read-link.ts";
import type { LabRoute, RunAddress } from "../../shared/navigation/route.ts";
import type { Opening } from "../../run/link/opened.ts";

/**
 * Resolves a route to the run to open. The error is a message if the run does not exist or the URL is malformed, or a
 * list of errors with source locations if a file is invalid.
 */
export async function openingOf(route: LabRoute): Promise<Result<Opening, string | readonly InputError[]>> {
  switch (route.page) {
    case "lab":
      return ofGallery(route);
    case "file":
      return ofFile();
    case "build": {
      const { START, START_FILE } = await import("../../views/build/start.ts");
      return ok({
        run: { source: { file: START_FILE, text: START } },
        entry: undefined,
        lesson: undefined,
      });
    }
    case "link": {
      const { readLink } = await import("../../run/link/read-link.ts");
      return ofState(await readLink(route.packed, galleryText));
    }
    case "kept": {
      const { readKept } = await import("../../run/saved-runs/read-kept.ts");
      return ofState(await readKept(route.id), route.id);
    }
    case "mistake":
      return (await import("../../views/exercises/open-exercise.ts")).openingOfExercise(route.id);
  }
}

async function ofGallery(route: RunAddress): Promise<Result<Opening, string>> {
  const file = await scenarioFile(route.name);
  if (file === undefined) return err(`There is no scenario "${route.name}"`);
  const { seed, set } = route;
  const settings = { ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
  return ok({
    run: { source: { ...file, ...settings } },
    address: route,
    entry: findScenario(route.name),
    lesson: undefined,
  });
}

async function ofFile(): Promise<Result<Opening, string | readonly InputError[]>> {
  const opened = openedFile();
  if (opened === undefined) return err("The file that was open here is gone: open it again");
  const { file, text, lesson } = opened;
  const { readFile } = await import("../../run/link/run-file.ts");
  const read = readFile(text, file);
  if (read === undefined) return ok({ run: { source: { file, text } }, entry: undefined, lesson });
  return read.ok ? ok({ lesson, ...ofSaved(read.value) }) : read;
}

function ofState(read: Result<ReadLink, string>, keptId?: string): Result<Opening, string> {
  if (!read.ok) return read;
  const { state, notice } = read.value;
  return ok({
    lesson: undefined,
    ...ofSaved(state),
    ...(notice === undefined ? {} : { notice }),
    ...(keptId === undefined ? {} : { keptId }),
  });
}

function ofSaved({ run, ...rest }: Partial<LinkState> & Pick<LinkState, "run">): Omit<Opening, "lesson"> {
  return { ...rest, run: { saved: run }, entry: findScenario(scenarioName(run.file) ?? "") };
}
