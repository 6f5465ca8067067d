import { onDemand } from "../../shared/components/on-demand.tsx";

// The menus and their library load after the first paint, on first use or once the app has been idle for a while.
export const FaultMenu = onDemand(async () => (await import("./fault-menu.tsx")).FaultMenu);
export const PartitionLine = onDemand(async () => (await import("./partition-line.tsx")).PartitionLine);
export const PartitionDialog = onDemand(async () => (await import("./partition-dialog.tsx")).PartitionDialog);

/**
 * Prefetches the menus' code so that they still work if the user goes offline. A failed download is ignored here and
 * reported when a menu is opened.
 */
export function loadMenus(): void {
  void Promise.allSettled([
    import("./fault-menu.tsx"),
    import("./inject-menu.tsx"),
    import("./partition-line.tsx"),
  ]);
}
