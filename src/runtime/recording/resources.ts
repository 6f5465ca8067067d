/** Records the use of each node's pools and locks. Like the counts of calls, it is kept outside the programs' state. */
import { clone } from "../../base/index.ts";
import type { NodeId } from "../program/program.ts";

/** Selects the times fromUs ≤ t < toUs. */
export interface CallWindow {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The integrals over a window of a resource's permits, holders and waiters, in microseconds. */
export interface ResourceUsage {
  availableUs: number;
  heldUs: number;
  waitedUs: number;
  maxWaiters: number;
}

interface Resource {
  size: number;
  held: number;
  waiters: number;
  /** Whether the node belongs to a shard that is not in use. Its permits and holders do not count then. */
  isUnused: boolean;
  sinceUs: number;
  /** The usage up to `sinceUs`. */
  readonly byWindow: readonly ResourceUsage[];
}

export type ResourcesCheckpoint = Map<NodeId, Map<string, Resource>>;

export class ResourceRecorder {
  #byNode: ResourcesCheckpoint = new Map();
  readonly #windows: readonly CallWindow[];

  constructor(windows: readonly CallWindow[]) {
    this.#windows = windows;
  }

  /** Adds to the numbers of a resource's permits, holders and waiters. */
  onChange(
    nowUs: number,
    node: NodeId,
    name: string,
    size: number,
    held: number,
    waiters: number,
    isUnused: boolean,
  ): void {
    let row = this.#byNode.get(node);
    if (row === undefined) this.#byNode.set(node, (row = new Map()));
    let resource = row.get(name);
    if (resource === undefined) {
      const byWindow = this.#windows.map(() => ({ availableUs: 0, heldUs: 0, waitedUs: 0, maxWaiters: 0 }));
      row.set(name, (resource = { size: 0, held: 0, waiters: 0, isUnused, sinceUs: nowUs, byWindow }));
    }
    for (let index = 0; index < this.#windows.length; index++)
      accumulate(resource.byWindow[index]!, resource, this.#windows[index]!, nowUs);
    resource.sinceUs = nowUs;
    resource.isUnused = isUnused;
    resource.size += size;
    resource.held += held;
    resource.waiters += waiters;
  }

  onCrash(nowUs: number, node: NodeId): void {
    for (const [name, { size, held, waiters, isUnused }] of this.#byNode.get(node) ?? [])
      this.onChange(nowUs, node, name, -size, -held, -waiters, isUnused);
  }

  /** Records whether the shard of a node is in use from now on. */
  onUse(nowUs: number, node: NodeId, isInUse: boolean): void {
    for (const name of this.#byNode.get(node)?.keys() ?? [])
      this.onChange(nowUs, node, name, 0, 0, 0, !isInUse);
  }

  /** Returns the usage of each of a node's resources in a window, up to `nowUs`. */
  usageOf(node: NodeId, window: number, nowUs: number): [name: string, usage: ResourceUsage][] {
    return Array.from(this.#byNode.get(node) ?? [], ([name, resource]) => {
      const usage = { ...resource.byWindow[window]! };
      accumulate(usage, resource, this.#windows[window]!, nowUs);
      return [name, usage];
    });
  }

  checkpoint(): ResourcesCheckpoint {
    return clone(this.#byNode);
  }

  restore(saved: ResourcesCheckpoint): void {
    this.#byNode = clone(saved);
  }
}

function accumulate(usage: ResourceUsage, resource: Resource, window: CallWindow, nowUs: number): void {
  const durationUs = Math.min(nowUs, window.toUs) - Math.max(resource.sinceUs, window.fromUs);
  if (durationUs <= 0) return;
  if (!resource.isUnused) {
    usage.availableUs += resource.size * durationUs;
    usage.heldUs += resource.held * durationUs;
  }
  usage.waitedUs += resource.waiters * durationUs;
  usage.maxWaiters = Math.max(usage.maxWaiters, resource.waiters);
}
