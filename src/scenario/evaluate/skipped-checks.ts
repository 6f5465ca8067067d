import { workloadChecksOf, type CheckResult } from "./checks.ts";
import { isStore, systemsBehind } from "./default-checks.ts";
import type { Scenario } from "../scenario.ts";
import type { Store } from "./store-histories.ts";
import { callersOf, clientGroupsOf, systemsOf } from "../topology/systems.ts";

/**
 * Returns the default consistency checks that are not run because clients reach a store only indirectly. A service can apply a
 * retried write twice, and a queue responds before the store has the write, so a violation need not be a defect of the store.
 */
export function findSkippedChecks({ document }: Scenario, stores: readonly Store[]): CheckResult[] {
  if (document.checks !== undefined) return [];
  const systems = systemsOf(document);
  const groups = clientGroupsOf(document);
  const skipped = new Map<string, CheckResult>();
  for (const entrySystem of systems) {
    const callers = callersOf(entrySystem, groups);
    const store =
      callers.length === 0 ? undefined : systemsBehind(entrySystem, systems, isStore).find(isStore);
    if (store === undefined) continue;
    const { defaultChecks } = stores.find(({ entrySystems }) => entrySystems.includes(entrySystem.name))!;
    for (const name of callers.flatMap(({ kind }) => workloadChecksOf(kind).defaultChecks)) {
      const why = `not run by default, because clients reach "${store.name}" through "${entrySystem.name}", which may repeat or delay writes; add \`checks: [${name}]\` to run it`;
      if (!defaultChecks.includes(name)) skipped.set(name, { name, verdict: "inapplicable", why });
    }
  }
  return Array.from(skipped.values());
}
