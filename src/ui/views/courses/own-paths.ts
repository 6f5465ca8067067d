import type { LessonPath } from "virtual:gallery-details";
import { createKept } from "../../shared/components/create-kept.ts";

/** Courses that the user has created or opened, newest first. */
export const useOwnPaths = createKept<{ readonly paths: readonly LessonPath[] }>("lightcone-paths", {
  paths: [],
});

export const ownPaths = (): readonly LessonPath[] => useOwnPaths.getState().paths;

export function keepPath(path: LessonPath): void {
  useOwnPaths.setState({ paths: [path, ...ownPaths().filter(({ name }) => name !== path.name)] });
}

export function forgetPath(name: string): void {
  useOwnPaths.setState({ paths: ownPaths().filter((path) => path.name !== name) });
}
