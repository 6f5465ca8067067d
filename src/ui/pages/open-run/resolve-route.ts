import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import { findScenario, galleryText, scenarioFile, scenarioName } from "../../shared/catalog/scenarios.ts";
import { openedFile } from "../../views/file-import/opened-file.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import type { DecodedLink } from "../../run/link/read-link.ts";
import type { RunRoute, RunUrlParams } from "../../shared/navigation/route.ts";
import type { OpenRequest } from "../../run/link/run-origin.ts";

/**
 * Resolves a route to the run to open. The error is a message if the run does not exist or the URL is malformed, or a
 * list of errors with source locations if a file is invalid.
 */
export async function resolveRoute(
  route: RunRoute,
): Promise<Result<OpenRequest, string | readonly InputError[]>> {
  switch (route.page) {
    case "run":
      return fromGallery(route);
    case "file":
      return fromOpenedFile();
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
      return fromLinkState(await readLink(route.packed, galleryText));
    }
    case "saved": {
      const { loadStoredRun } = await import("../../run/saved-runs/load-stored-run.ts");
      return fromLinkState(await loadStoredRun(route.id), route.id);
    }
    case "exercise":
      return (await import("../../views/exercises/open-exercise.ts")).resolveExercise(route.id);
  }
}

async function fromGallery(route: RunUrlParams): Promise<Result<OpenRequest, string>> {
  const file = await scenarioFile(route.name);
  if (file === undefined) return err(`There is no scenario "${route.name}"`);
  const { seed, set } = route;
  const settings = { ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
  return ok({
    run: { source: { ...file, ...settings } },
    urlParams: route,
    entry: findScenario(route.name),
    lesson: undefined,
  });
}

async function fromOpenedFile(): Promise<Result<OpenRequest, string | readonly InputError[]>> {
  const opened = openedFile();
  if (opened === undefined) return err("The file is no longer loaded. Open it again");
  const { file, text, lesson } = opened;
  const { readFile } = await import("../../run/link/run-file.ts");
  const read = readFile(text, file);
  if (read === undefined) return ok({ run: { source: { file, text } }, entry: undefined, lesson });
  return read.ok ? ok({ lesson, ...fromSavedRun(read.value) }) : read;
}

function fromLinkState(read: Result<DecodedLink, string>, savedId?: string): Result<OpenRequest, string> {
  if (!read.ok) return read;
  const { state, notice } = read.value;
  return ok({
    lesson: undefined,
    ...fromSavedRun(state),
    ...(notice === undefined ? {} : { notice }),
    ...(savedId === undefined ? {} : { savedId }),
  });
}

function fromSavedRun({
  run,
  ...rest
}: Partial<LinkState> & Pick<LinkState, "run">): Omit<OpenRequest, "lesson"> {
  return { ...rest, run: { saved: run }, entry: findScenario(scenarioName(run.file) ?? "") };
}
