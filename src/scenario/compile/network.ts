import { NO_NODE, type LinkSpec, type NetworkSpec, type NodeId } from "../../runtime/index.ts";
import type { ScenarioDocument } from "../schema/scenario-schema.ts";
import { transportSupport } from "../programs.ts";
import type { Scenario } from "../scenario.ts";
import {
  clientGroupsOf,
  findSystem,
  replicaGroupsOf,
  systemsOf,
  type TopologySections,
} from "../topology/systems.ts";

type LinkSettings = ScenarioDocument["network"]["clients"] & object;

/** Link settings for all messages from one set of nodes to another. */
export interface LinkOverride {
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  /** `network.clients` or an entry of `network.links`. */
  readonly link: LinkSettings;
}

/** Returns the network specification of a scenario. */
export function networkOf(scenario: Scenario): NetworkSpec {
  return {
    defaults: toLink(scenario.document.network) as LinkSpec,
    overrides: linkOverrides(scenario).map(({ from, to, link }) => ({ from, to, link: toLink(link) })),
    ...transportSupport?.transportOf(scenario.document.network),
  };
}

/**
 * Returns the link settings that override the network's defaults. Each entry applies in one direction, from one set of
 * nodes to another. Later entries take precedence.
 */
export function linkOverrides({
  document,
  replicas,
  clients,
}: Pick<Scenario, "replicas" | "clients"> & {
  readonly document: TopologySections & Pick<ScenarioDocument, "network">;
}): LinkOverride[] {
  const { network } = document;
  if (network.clients === undefined && network.links.length === 0) return [];
  const systems = systemsOf(document);
  const groups = clientGroupsOf(document);
  const replicaIds = replicas.map((_, id) => id);
  const clientIds = clients.map((_, index) => replicas.length + index);
  const nodeIds = new Map([...replicas, ...clients].map((name, id) => [name, id]));
  const replicaGroups = network.links.length === 0 ? undefined : replicaGroupsOf(systems);
  const idsOf = (ends: readonly string[]): NodeId[] => {
    const ids = ends.flatMap((end): NodeId[] => {
      if (end === "replicas") return replicaIds;
      if (end === "clients") return clientIds;
      if (end === "all") return [...replicaIds, ...clientIds];
      if (Object.hasOwn(network.regions, end)) return idsOf(network.regions[end]!);
      if (replicaGroups?.has(end) === true) return replicaGroups.get(end)!.map((name) => nodeIds.get(name)!);
      const system = findSystem(systems, end);
      const group = groups.find(({ name }) => name === end);
      if (system !== undefined || group !== undefined) return idsOf(system?.replicas ?? group!.clients);
      return [nodeIds.get(end) ?? NO_NODE];
    });
    return Array.from(new Set(ids));
  };
  const overrides: LinkOverride[] = [];
  const add = (from: readonly NodeId[], to: readonly NodeId[], link: LinkSettings): void => {
    overrides.push({ from, to, link });
  };
  if (network.clients !== undefined && clientIds.length > 0) {
    add(clientIds, replicaIds, network.clients);
    add(replicaIds, clientIds, network.clients);
  }
  for (const link of network.links) {
    if ("within" in link) add(idsOf(link.within), idsOf(link.within), link);
    else if ("between" in link) {
      const [one, other] = link.between;
      add(idsOf(one), idsOf(other), link);
      add(idsOf(other), idsOf(one), link);
    } else add(idsOf(link.from), idsOf(link.to), link);
  }
  return overrides;
}

/** Converts a scenario's link settings to the engine's field names. Omitted settings stay omitted. */
function toLink(link: LinkSettings): Partial<LinkSpec> {
  const {
    latency,
    latencyByMessage,
    loss,
    duplicate,
    reorder,
    reorderDelay,
    fifo,
    bandwidth,
    buffer,
    connections,
  } = link;
  return {
    ...(latency === undefined ? {} : { latency }),
    ...(latencyByMessage === undefined ? {} : { latencyByMessage }),
    ...(loss === undefined ? {} : { loss }),
    ...(duplicate === undefined ? {} : { duplicate }),
    ...(reorder === undefined ? {} : { reorder }),
    ...(reorderDelay === undefined ? {} : { reorderDelay }),
    ...(fifo === undefined ? {} : { fifo }),
    ...(bandwidth === undefined ? {} : { bandwidth }),
    ...(buffer === undefined ? {} : { bufferBytes: buffer }),
    ...(connections === undefined ? {} : { connections: toConnectionSpec(connections) }),
  };
}

function toConnectionSpec(
  settings: NonNullable<LinkSettings["connections"]>,
): NonNullable<LinkSpec["connections"]> {
  const { timeout, retransmitTimeout, receiveBuffer, keepalive, maxAge, idleTimeout, closeOnTimeout } =
    settings;
  return {
    timeoutUs: timeout,
    resendUs: retransmitTimeout,
    receiveBufferBytes: receiveBuffer,
    keepalive: keepalive && { intervalUs: keepalive.interval, timeoutUs: keepalive.timeout },
    maxAgeUs: maxAge,
    idleTimeoutUs: idleTimeout,
    closeOnTimeout,
    ...transportSupport?.linkTransportOf(settings),
  };
}
