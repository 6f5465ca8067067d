/** Counts the requests and the traffic that a scenario's prices apply to. It only observes messages. */
import type { NodeSpec } from "../node/node.ts";
import type { ClientRequest, NodeId } from "../program/program.ts";
import type { CallWindow } from "./resources.ts";
import { isProbe } from "./samples.ts";

/** Where a node runs. A part that is undefined is not known. */
export interface Location {
  readonly zone: string | undefined;
  readonly region: string | undefined;
}

/** The prices that apply to one node, in the scenario's currency. */
export interface NodePrices {
  /** For a node that another system has added, such as a broker, a node of that system. Its cost includes this one. */
  readonly parent: NodeId | undefined;
  readonly perHour: number;
  readonly storagePerMonth: number;
  readonly perRequest: number;
  readonly perCrossZoneByte: number;
  readonly perCrossRegionByte: number;
}

export interface Billing {
  /** By node ID. */
  readonly locations: readonly Location[];
  /** By node ID. Undefined for a client. */
  readonly prices: readonly (NodePrices | undefined)[];
  /** The time spans for which usage is counted. */
  readonly windows: readonly CallWindow[];
}

/** What one node has used. Traffic is in bytes. */
export type NodeUsage = Record<"requests" | Boundary, number>;
export type Boundary = "zone" | "region";

/** For each of `Billing.windows`, the usage of the nodes that have any. */
export type UsageCheckpoint = readonly ReadonlyMap<NodeId, Readonly<NodeUsage>>[];

/** Returns the widest boundary that is known to lie between two locations. */
export function boundaryBetween(one: Location, other: Location): Boundary | undefined {
  if (one.region !== undefined && other.region !== undefined && one.region !== other.region) return "region";
  return one.zone !== undefined && other.zone !== undefined && one.zone !== other.zone ? "zone" : undefined;
}

export class UsageRecorder {
  readonly #billing: Billing;
  readonly #nodes: readonly NodeSpec[];
  #byWindow: Map<NodeId, NodeUsage>[];

  constructor(billing: Billing, nodes: readonly NodeSpec[]) {
    this.#billing = billing;
    this.#nodes = nodes;
    this.#byWindow = billing.windows.map(() => new Map());
  }

  /** Counts a message for its sender or, if that is a client, for its receiver. */
  onSend(nowUs: number, from: NodeId, to: NodeId, sizeBytes: number): void {
    const { locations, prices } = this.#billing;
    const boundary = boundaryBetween(locations[from]!, locations[to]!);
    if (boundary !== undefined) this.#add(nowUs, prices[from] === undefined ? to : from, boundary, sizeBytes);
  }

  /** Counts a request that has reached a node, unless it is a probe or another replica of the system forwarded it. */
  onRequest(nowUs: number, node: NodeId, from: NodeId, request: ClientRequest): void {
    const sender = this.#nodes[from]!;
    const isForwarded = sender.kind === "replica" && sender.group === this.#nodes[node]!.group;
    if (!isForwarded && !isProbe(request)) this.#add(nowUs, node, "requests", 1);
  }

  /** Returns the usage by node in one of `Billing.windows`. */
  usageIn(window: CallWindow): ReadonlyMap<NodeId, Readonly<NodeUsage>> | undefined {
    const { windows } = this.#billing;
    return this.#byWindow[
      windows.findIndex((one) => one.fromUs === window.fromUs && one.toUs === window.toUs)
    ];
  }

  #add(nowUs: number, node: NodeId, quantity: keyof NodeUsage, amount: number): void {
    this.#billing.windows.forEach(({ fromUs, toUs }, index) => {
      if (nowUs < fromUs || nowUs >= toUs) return;
      const byNode = this.#byWindow[index]!;
      if (!byNode.has(node)) byNode.set(node, { requests: 0, zone: 0, region: 0 });
      byNode.get(node)![quantity] += amount;
    });
  }

  checkpoint(): UsageCheckpoint {
    return copyOf(this.#byWindow);
  }

  restore(saved: UsageCheckpoint): void {
    this.#byWindow = copyOf(saved);
  }
}

function copyOf(byWindow: UsageCheckpoint): Map<NodeId, NodeUsage>[] {
  return byWindow.map((byNode) => new Map(Array.from(byNode, ([node, usage]) => [node, { ...usage }])));
}
