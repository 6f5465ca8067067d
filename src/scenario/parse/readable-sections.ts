import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import { clientGroupsOf, systemsOf, type ClientGroup, type System } from "../topology/systems.ts";
import type { DocumentData } from "./yaml-text.ts";

/**
 * The sections that could be read; `workload` is missing also where a document has none. Faults that could not be read are
 * undefined, so that the others keep their places.
 */
export type Sections = Partial<Omit<ScenarioDocument, "faults">> & {
  readonly faults?: readonly (FaultEntry | undefined)[];
};

/** Names of nodes, systems and groups of clients. A node's id is its place in `replicas` and `clients` together. */
export interface Nodes {
  readonly systems: readonly System[];
  readonly groups: readonly ClientGroup[];
  readonly replicas: readonly string[];
  readonly clients: readonly string[];
  /** The names of the regions. */
  readonly regions: readonly string[];
  /** False when some system could not be read, and so its replicas are not known. */
  readonly areReplicasKnown: boolean;
  /** False when some workload could not be read, and so its clients are not known. */
  readonly areClientsKnown: boolean;
}

/** As far as the sections could be read. */
export function nodesOf(sections: Sections, yaml: DocumentData): Nodes {
  const systems = systemsOf(sections);
  const groups = clientGroupsOf(sections);
  const data = yaml.data as Readonly<Record<string, unknown>>;
  const isRead = (key: "cluster" | "services" | "workload" | "clients"): boolean =>
    sections[key] !== undefined || data[key] === undefined;
  return {
    systems,
    groups,
    replicas: systems.flatMap(({ replicas }) => replicas),
    clients: groups.flatMap(({ clients }) => clients),
    regions: Object.keys(sections.network?.regions ?? {}),
    areReplicasKnown: systems.length > 0 && isRead("cluster") && isRead("services"),
    areClientsKnown: isRead("workload") && isRead("clients"),
  };
}

/** The systems that a selector's word can mean: the node's own, the one that it names, or all. */
export function systemsMeantBy(word: string, { systems }: Pick<Nodes, "systems">): readonly System[] {
  const [group] = word.split(".");
  const own = systems.filter(({ name, replicas }) => name === group || replicas.includes(word));
  return own.length > 0 ? own : systems;
}
