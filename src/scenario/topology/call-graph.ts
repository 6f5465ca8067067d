/** The call graph of a scenario, by the names of its systems and client groups. */
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { programs, serviceSupport } from "../programs.ts";
import { clientGroupsOf, systemsOf } from "./systems.ts";

/**
 * The name of a system or client group. Undefined for the unnamed ones that a scenario's `cluster` and `workload`
 * sections define.
 */
export type Name = string | undefined;

export interface Call {
  readonly from: Name;
  readonly to: Name;
}

/** Returns the distinct call graph edges between named systems and client groups. */
export function callsBetween(
  document: ScenarioDocument,
): readonly { readonly from: string; readonly to: string }[] {
  const clients = clientGroupsOf(document).map(({ name, calls }) => ({ from: name, to: calls }));
  const systems = systemsOf(document).flatMap(({ name, settings: { program, options } }) =>
    programs[program]!.calls(options).map(({ system }) => ({ from: name, to: system })),
  );
  const discovered = serviceSupport?.discoveryEdgesOf(document) ?? [];
  const seen = new Set<string>();
  return [...clients, ...systems, ...discovered].flatMap(({ from, to }) => {
    if (from === undefined || to === undefined || seen.has(`${from} ${to}`)) return [];
    seen.add(`${from} ${to}`);
    return [{ from, to }];
  });
}
