import { shownScenarios } from "../../../shared/catalog/scenarios.ts";
import { VIEWS } from "../views.ts";
import { runHash } from "../../../shared/navigation/route.ts";
import { setView } from "../../../run/state/view-store.ts";
import type { PaletteItem } from "./item.ts";

/** Returns palette items for the run's views, the app's pages, and the gallery scenarios. */
export function pageItems(isPhone: boolean): PaletteItem[] {
  const views = VIEWS.filter((view) => view.narrowOnly !== true || isPhone).map(
    ({ id, title }): PaletteItem => ({
      id: `view ${id}`,
      kind: "view",
      title,
      run: () => setView({ tab: id }),
    }),
  );
  const scenarios = shownScenarios.map(({ name, title, concept }): PaletteItem => ({
    id: `scenario ${name}`,
    kind: "scenario",
    title: title ?? name,
    detail: concept ?? "",
    run: () => {
      location.hash = runHash({ name });
    },
  }));
  return [...views, ...PAGES, ...scenarios];
}

const PAGES: readonly PaletteItem[] = [
  page("gallery", "Gallery"),
  page("build", "Build a run by hand"),
  page("matrix", "Stores under faults: the matrix"),
  page("find", "Compare consistency models: find a history that separates two"),
  page("history", "Check a recorded history: Jepsen, Elle, porcupine"),
];

function page(path: string, title: string): PaletteItem {
  return {
    id: `page ${path}`,
    kind: "page",
    title,
    run: () => {
      location.hash = `#/${path}`;
    },
  };
}
