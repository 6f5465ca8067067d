import { onDemand } from "../../shared/components/on-demand.tsx";

/** The menus and their library load after the first paint, on first use or once the app has been idle for a while. */
const loadFaultMenu = (): Promise<typeof import("./fault-menu.tsx")> => import("./fault-menu.tsx");
const loadInjectMenu = (): Promise<typeof import("./inject-menu.tsx")> => import("./inject-menu.tsx");

const loadPartitionLine = (): Promise<typeof import("./partition-line.tsx")> =>
  import("./partition-line.tsx");

export const FaultMenu = onDemand(async () => (await loadFaultMenu()).FaultMenu);
export const InjectMenu = onDemand(async () => (await loadInjectMenu()).InjectMenu);
export const PartitionLine = onDemand(async () => (await loadPartitionLine()).PartitionLine);
export const PartitionDialog = onDemand(async () => (await import("./partition-dialog.tsx")).PartitionDialog);

/**
 * Prefetches the menus' code so that they still work if the user goes offline. A failed download is ignored here and
 * reported when a menu is opened.
 */
export function loadMenus(): void {
  void Promise.allSettled([loadFaultMenu(), loadInjectMenu(), loadPartitionLine()]);
}
