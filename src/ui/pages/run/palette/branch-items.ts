import { compareWith, showBranch } from "../../../run/engine/run-controller.ts";
import { formatSeconds } from "../../../shared/format/time.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { runNow } from "../../../run/state/run-store.ts";
import type { PaletteItem } from "./item.ts";

/**
 * Returns palette items that switch to each other branch at the current time, or compare it with the current branch.
 */
export function branchItems(): PaletteItem[] {
  const { info } = runNow();
  const others = info?.branches.filter(({ id }) => id !== info.branch) ?? [];
  return others.flatMap(({ id, name, divergeUs, parent }) => {
    const from = parent === undefined || divergeUs === Infinity ? "" : `from ${formatSeconds(divergeUs)}`;
    const show = (): void => void showBranch(id).then(() => announce(`Branch ${name}, at the same time`));
    return [
      { id: `branch show ${id}`, kind: "branch", title: `Show ${name}`, detail: from, run: show },
      {
        id: `branch compare ${id}`,
        kind: "branch",
        title: `Compare with ${name}`,
        detail: from,
        run: () => compareWith(id),
      },
    ];
  });
}
