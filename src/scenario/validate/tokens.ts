import type { Path } from "../parse/source-location.ts";
import type { Diagnostic } from "../parse/diagnostic.ts";
import { programs } from "../programs.ts";
import type { Nodes } from "../parse/parsed-sections.ts";
import { callersOf, type ClientGroup, type System } from "../topology/systems.ts";

/** Reports clients that send session tokens to a store that ignores them and can return stale data. */
export function checkTokens(
  { systems, groups, replicas }: Nodes,
  replicaOptions: readonly unknown[],
): Diagnostic[] {
  return systems.flatMap((system) => {
    // The options of a node are undefined if they are invalid, which is reported elsewhere.
    const options = system.replicas.flatMap((name) => replicaOptions[replicas.indexOf(name)] ?? []);
    return callersOf(system, groups).flatMap((group) => checkGroup(group, system, options));
  });
}

function checkGroup(
  group: ClientGroup,
  { program }: System,
  replicaOptions: readonly unknown[],
): Diagnostic[] {
  if (!replicaOptions.some((options) => program.tokens?.(options) === "ignored")) return [];
  const tokenAware = Object.keys(programs).filter((name) => honorsTokens(name));
  const problem = `the program "${program.name}" does not support sessions: with these options, it ignores tokens and may return stale data`;
  const accepted = ["none", ...tokenAware.map((name) => `program: ${name}`)];
  return tokenPaths(group).map((path) => ({ path, problem, found: "token", accepted }));
}

function honorsTokens(name: string): boolean {
  const { program, options } = programs[name]!;
  const defaults = options.safeParse({});
  return defaults.success && program.tokens?.(defaults.data) === "kept";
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
