import type { CallGroup } from "../../../../session/index.ts";

/** Maximum number of systems and client groups, in total, that are laid out. More would take seconds. */
const MAX_SHOWN_GROUPS = 200;

/**
 * Returns at most `MAX_SHOWN_GROUPS` groups, in their original order. Groups are chosen by priority:
 *
 * 1. The selected group and the systems that it calls.
 * 2. Other systems, up to half of the limit.
 * 3. The callers of the selected group, then the clients of the chosen systems.
 * 4. Any remaining groups.
 */
export function abridgeGroups(groups: readonly CallGroup[], selected: string): readonly CallGroup[] {
  if (groups.length <= MAX_SHOWN_GROUPS) return groups;
  const shown = new Set<string>();
  const show = (candidates: readonly CallGroup[], limit = MAX_SHOWN_GROUPS): void => {
    for (const { name } of candidates) if (shown.size < limit) shown.add(name);
  };
  const focus = groups.filter(({ name }) => name === selected);
  const called = new Set(focus.flatMap(({ calls, through }) => [...calls, ...through.values()]));
  const systems = groups.filter(({ kind }) => kind !== "clients");
  show([...focus, ...systems.filter(({ name }) => called.has(name))]);
  show(systems, MAX_SHOWN_GROUPS / 2);
  show(groups.filter(({ calls }) => calls.includes(selected)));
  show(groups.filter(({ kind, calls }) => kind === "clients" && calls.some((name) => shown.has(name))));
  show(groups);
  return groups.filter(({ name }) => shown.has(name));
}
