import { hasPath, type Path } from "../parse/source-location.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes } from "../parse/parsed-sections.ts";
import type { ClientGroup } from "../topology/systems.ts";
import type { ScenarioData } from "../parse/yaml-text.ts";

/** Client settings that a policy supersedes, mapped to the equivalent policy key. */
const POLICY_EQUIVALENTS = {
  timeout: "policy.timeout",
  deadline: "policy.deadline",
  backoff: "policy.retry.initialBackoff",
  retry: "policy.retry",
};

/**
 * Reports client settings, such as `timeout`, that are superseded by the clients' `policy`. Per-client overrides are
 * checked too.
 */
export function checkPolicies({ groups }: Nodes, { data }: ScenarioData): Diagnostic[] {
  return groups
    .filter(({ path }) => hasPath(data, [...path, "policy"]))
    .flatMap(({ workload, path }) => {
      const { overrides = {} } = workload as { readonly overrides?: object };
      const overridePaths = Object.keys(overrides).map((client): Path => [...path, "overrides", client]);
      return [path, ...overridePaths].flatMap((parentPath) => findSupersededSettings(parentPath, data));
    });
}

function findSupersededSettings(parentPath: ClientGroup["path"], data: unknown): Diagnostic[] {
  return Object.entries(POLICY_EQUIVALENTS)
    .filter(([key]) => hasPath(data, [...parentPath, key]))
    .map(([key, instead]) => ({
      path: [...parentPath, key],
      atKey: true,
      problem: `"${key}" cannot be combined with "policy"`,
      found: key,
      accepted: [instead],
    }));
}
