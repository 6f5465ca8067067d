import { choicesFor } from "../../../views/inject/choices.ts";
import { chooseFault } from "../../../views/inject/choose-fault.ts";
import { fullFaultLabel, type FaultChoice } from "../../../views/inject/fault-entries.ts";
import { centerFaultMenu, type FaultTarget } from "../../../views/inject/fault-menu-store.ts";
import { inFlightTargets, linkTargets, MAX_LISTED_TARGETS } from "../../../views/inject/targets.ts";
import { groupsOf, isSystem } from "../../../run/data/groups.ts";
import { runNow } from "../../../run/state/run-store.ts";
import type { PaletteItem } from "./item.ts";

/** Returns every fault that can be injected at the playhead, as listed in the node, link, and message menus. */
export function faultItems(): PaletteItem[] {
  const { info } = runNow();
  if (info === undefined) return [];
  const names = info.nodes.map(({ name }) => name);
  const replicas = names.map((_, node) => node).filter((node) => info.nodes[node]!.kind === "replica");
  const clients = names.map((_, node) => node).filter((node) => info.nodes[node]!.kind === "client");
  const systems = groupsOf(info.nodes).filter(isSystem);
  const targets: FaultTarget[] = [
    ...systems.map(({ name }) => ({ kind: "system" as const, name })),
    ...[...replicas.slice(0, MAX_LISTED_TARGETS), ...clients.slice(0, MAX_LISTED_TARGETS)].map((node) => ({
      kind: "node" as const,
      node,
    })),
    ...linkTargets(info.nodes),
    ...inFlightTargets().map((flight) => ({ kind: "message" as const, ...flight })),
  ];
  const choices: FaultChoice[] = [
    ...targets.flatMap((target) => choicesFor(target, names).flat()),
    { label: "Heal all", yaml: "heal: all" },
  ];
  // Deduplicate by label, since many menus offer to heal the network.
  const byTitle = new Map(choices.map((choice) => [fullFaultLabel(choice), choice]));
  return Array.from(byTitle, ([title, choice]) => ({
    id: `fault ${title}`,
    kind: "fault",
    title,
    run: () => {
      centerFaultMenu();
      chooseFault(choice);
    },
  }));
}
