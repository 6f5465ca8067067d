import { create } from "zustand";
import { goTo } from "../../shared/navigation/url.ts";

const IMPORT_HASH = "#/import";

/** The trace files and manifests of the import page. They stay in memory and are never uploaded. */
export const useOpenedTraces = create<{ readonly files: readonly File[] }>(() => ({ files: [] }));

/** Opens the import page. If it is open already, adds to its files, and replaces those with the same names. */
export function openTraces(added: readonly File[]): void {
  const earlier = location.hash === IMPORT_HASH ? useOpenedTraces.getState().files : [];
  const kept = earlier.filter(({ name }) => added.every((file) => file.name !== name));
  useOpenedTraces.setState({ files: [...kept, ...added] });
  if (location.hash !== IMPORT_HASH) goTo(IMPORT_HASH);
}
