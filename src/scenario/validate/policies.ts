import { hasPath, type Path } from "../parse/source-location.ts";
import type { Problem } from "../parse/diagnostic.ts";
import type { Nodes } from "../parse/readable-sections.ts";
import type { ClientGroup } from "../topology/systems.ts";
import type { DocumentData } from "../parse/yaml-text.ts";

/** Client settings that a policy supersedes, mapped to the equivalent policy key. */
const REPLACED = {
  timeout: "policy.timeout",
  deadline: "policy.deadline",
  backoff: "policy.retry.initialBackoff",
  retry: "policy.retry",
};

/** Reports settings that have no effect next to a policy, including per-client overrides. */
export function checkPolicies({ groups }: Nodes, { data }: DocumentData): Problem[] {
  return groups
    .filter(({ path }) => hasPath(data, [...path, "policy"]))
    .flatMap(({ workload, path }) => {
      const { overrides = {} } = workload as { readonly overrides?: object };
      const ofOne = Object.keys(overrides).map((client): Path => [...path, "overrides", client]);
      return [path, ...ofOne].flatMap((place) => replaced(place, data));
    });
}

function replaced(place: ClientGroup["path"], data: unknown): Problem[] {
  return Object.entries(REPLACED)
    .filter(([key]) => hasPath(data, [...place, key]))
    .map(([key, instead]) => ({
      path: [...place, key],
      atKey: true,
      problem: `"${key}" has no effect beside "policy"`,
      found: key,
      accepted: [instead],
    }));
}
