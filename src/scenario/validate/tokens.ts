import type { Path } from "../parse/source-location.ts";
import type { Problem } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import type { Nodes } from "../parse/readable-sections.ts";
import { callersOf, type ClientGroup, type System } from "../topology/systems.ts";

/** Reports clients that send session tokens to a store that ignores them and can return stale data. */
export function checkTokens(
  { systems, groups, replicas }: Nodes,
  replicaOptions: readonly unknown[],
): Problem[] {
  return systems.flatMap((system) => {
    // The options of a node are undefined if they are invalid, which is reported elsewhere.
    const options = system.replicas.flatMap((name) => replicaOptions[replicas.indexOf(name)] ?? []);
    return callersOf(system, groups).flatMap((group) => checkGroup(group, system, options));
  });
}

function checkGroup(group: ClientGroup, { program }: System, replicaOptions: readonly unknown[]): Problem[] {
  if (!replicaOptions.some((options) => program.tokens?.(options) === "ignored")) return [];
  const keeping = Object.keys(programs).filter((name) => keepsTokens(name));
  const problem = `the program "${program.name}" keeps no sessions: with these options its answers may be old, and it looks at no token`;
  const accepted = ["none", ...keeping.map((name) => `program: ${name}`)];
  return tokenPaths(group).map((path) => ({ path, problem, found: "token", accepted }));
}

function keepsTokens(name: string): boolean {
  const { program, options } = programs[name]!;
  const unsaid = options.safeParse({});
  return unsaid.success && program.tokens?.(unsaid.data) === "kept";
}

/** The session settings of a workload, with per-client overrides. */
interface TokenFields {
  readonly session?: string;
  readonly overrides?: Readonly<Record<string, { readonly session?: string }>>;
}

function tokenPaths({ workload, path }: ClientGroup): Path[] {
  const { session, overrides = {} } = workload as TokenFields;
  const paths: Path[] = session === "token" ? [[...path, "session"]] : [];
  for (const client of Object.keys(overrides))
    if (overrides[client]!.session === "token") paths.push([...path, "overrides", client, "session"]);
  return paths;
}
