import {
  sampleUs,
  meanUs,
  type Distribution,
  type RandomStream,
  type RandomStreams,
} from "../../kernel/index.ts";
import type { Connection, ConnectionSpec } from "./connection-table.ts";
import { hasLink, linksAcross, type LinkSet } from "./link-set.ts";
import type { NodeId } from "../program/program.ts";
import type { Transport } from "./transport.ts";
import type { Cluster } from "../cluster.ts";

/** The behavior of a link without faults. */
export interface LinkSpec {
  readonly latency: Distribution;
  /** Latency overrides by message kind. */
  readonly latencyByMessage?: Readonly<Record<string, Distribution>>;
  /** Per-message probabilities of loss and duplication, from 0 to 1. */
  readonly loss: number;
  readonly duplicate: number;
  /** The probability that a message is delayed by an additional `reorderDelay`. */
  readonly reorder: number;
  readonly reorderDelay: Distribution;
  /** Whether messages arrive in send order, as over one TCP connection. */
  readonly fifo: boolean;
  /** Bytes per microsecond. If omitted, messages have no transmission delay. */
  readonly bandwidth?: number;
  /** The capacity of the send buffer. Messages that do not fit are dropped. */
  readonly bufferBytes?: number;
  /**
   * If set, messages travel over connections instead of as independent datagrams. Must be the same in both directions.
   */
  readonly connections?: ConnectionSpec;
}

/** The network without faults: link defaults, and overrides for pairs of nodes. Later overrides take precedence. */
export interface NetworkSpec {
  readonly defaults: LinkSpec;
  readonly overrides: readonly {
    readonly from: readonly NodeId[];
    readonly to: readonly NodeId[];
    readonly link: Partial<LinkSpec>;
  }[];
  /** Set if any link has a `protocol`. */
  readonly createTransport?: (cluster: Cluster) => Transport;
}

/** Returns true if any link uses connections. */
export function hasConnections({ defaults, overrides }: NetworkSpec): boolean {
  return defaults.connections !== undefined || overrides.some(({ link }) => link.connections !== undefined);
}

/** An active fault on a set of links. */
export interface Condition {
  readonly id: number;
  readonly kind: "partition" | "cut" | "slow-link" | "packet-loss" | "duplicate" | "reorder";
  readonly links: LinkSet;
  /** The sides of a partition, for display. */
  readonly groups?: readonly (readonly NodeId[])[];
  /** For `slow-link`, the new delay is `delay * factor + addUs`. */
  readonly factor?: number;
  readonly addUs?: number;
  /** Used by `packet-loss`, `duplicate` and `reorder`. */
  readonly probability?: number;
  /** Set if a `cut` or `packet-loss` affects only some connections, in both of their directions, and not the link itself. */
  readonly filter?: { readonly connections: ConnectionFilter; readonly sinceUs: number };
}

/**
 * The connections that a fault from A to B affects:
 *
 * - `dialed`: those that A dialed to B, as with a firewall rule for B's port.
 * - `new`: those that A dials to B after the fault has started, as with a stateful firewall.
 * - `established`: those that were open when the fault started, whichever end dialed, as when a NAT loses its table.
 */
export type ConnectionFilter = "dialed" | "new" | "established";

/** The reason why an in-flight message will be dropped, or 0 if it will arrive. */
export const DropReason = { none: 0, loss: 1, cut: 2, overflow: 3, fault: 4, crash: 5, closed: 6 } as const;

export interface NetworkCheckpoint {
  readonly conditions: readonly Condition[];
  readonly unusedConditions: readonly number[];
  readonly triggered: readonly string[];
  readonly busyUntilUs: readonly (readonly [pair: number, us: number])[];
  readonly lastArrivalUs: readonly (readonly [pair: number, us: number])[];
}

interface Link {
  /** The random stream for delays. */
  readonly delays: RandomStream;
  /** The default latency. `spec.latencyByMessage` can override it. */
  readonly latency: Distribution;
  /**
   * True if every message on this link simply arrives after a random delay, which enables the fast path in `route`.
   * False if the link has loss, duplication, reordering, FIFO ordering, a bandwidth limit, an active fault or
   * per-message latencies.
   */
  plain: boolean;
  /**
   * Whether this one object represents the links from a sender to many receivers, which saves memory in a large
   * cluster.
   */
  readonly isShared: boolean;
  readonly spec: LinkSpec;
  /**
   * The random stream for loss, duplication and reordering. It is separate so that adding loss does not change the
   * delays.
   */
  lossStream: RandomStream | undefined;
  readonly name: string;
  blocked: boolean;
  loss: number;
  duplicate: number;
  reorder: number;
  factor: number;
  addUs: number;
  /**
   * Cached copies of this link, each with one network fault applied on top of this link's settings. The key is the
   * fault's ID. The cache is valid until the network's set of active faults changes, which `version` detects.
   */
  variants: Map<number, Link> | undefined;
  /**
   * A cached copy of this link with all active network faults applied. Set only if this object represents the link to a
   * single receiver (`isShared` is false).
   */
  current: Link | undefined;
  version: number;
}

/**
 * The largest cluster in which each link has a separate random stream. To save memory, a larger cluster has one stream
 * per sender, shared by all of that sender's outgoing links.
 */
const MAX_NODES_WITH_LINK_STREAMS = 128;

/**
 * Models directed links between all pairs of nodes, and decides the delay and outcome of each message.
 *
 * A message that will be dropped still samples its delay, so that the random numbers of other messages do not shift. It
 * is dropped at the time it would have arrived. The model omits routing and congestion control. Connections are layered
 * on top (see `connections.ts`).
 */
export class Network {
  /** `delayUs`, `dropReason` and `copyDelayUs` hold the result of the last call to `route`. */
  delayUs = 0;
  dropReason: number = DropReason.none;
  /** The delay of the duplicate, or -1 if there is none. */
  copyDelayUs = -1;

  conditions: Condition[] = [];
  /** IDs of current and past network faults that have not affected any message. */
  unusedConditions = new Set<number>();
  readonly #spec: NetworkSpec;
  readonly #streams: RandomStreams;
  readonly #names: readonly string[];
  readonly #overrides: readonly { readonly links: LinkSet; readonly link: Partial<LinkSpec> }[];
  /** Indexed by sender, then by the receiver's column. A row is allocated when its sender first sends. */
  readonly #links: (Link | undefined)[][];
  /**
   * The column of each receiver in `#links`. In a large cluster, receivers to which the same overrides apply share a
   * column, because one column each would make the table quadratic in the number of nodes.
   */
  readonly #columns: readonly number[];
  readonly #isLarge: boolean;
  /** Whether some link loses every message even without faults. */
  readonly #hasDeadLinks: boolean;
  /**
   * The latency of every link, if the cluster is large, has no overrides, and its links only add delay. Routing then
   * needs no link lookup.
   */
  readonly #latency: Distribution | undefined;
  /**
   * The random stream from which each sender's message delays are drawn, indexed by sender. Used only on the fast path
   * for a large cluster in which all links have the same latency distribution (`#latency`).
   */
  readonly #delays: (RandomStream | undefined)[] = [];
  /** Incremented whenever a network fault starts or ends, which invalidates the cached copies of links. */
  #version = 0;
  /** The keys of `network.connections` that have acted on any connection, such as `timeout`. */
  triggered = new Set<string>();
  readonly #busyUntilUs = new Map<number, number>();
  readonly #lastArrivalUs = new Map<number, number>();

  constructor(spec: NetworkSpec, streams: RandomStreams, names: readonly string[]) {
    this.#spec = spec;
    this.#streams = streams;
    this.#names = names;
    this.#overrides = spec.overrides.map(({ from, to, link }) => ({
      links: linksAcross(from, to, names.length),
      link,
    }));
    this.#isLarge = names.length > MAX_NODES_WITH_LINK_STREAMS;
    this.#hasDeadLinks = spec.defaults.loss === 1 || spec.overrides.some(({ link }) => link.loss === 1);
    this.#links = new Array<Link[]>(names.length);
    this.#columns = this.#isLarge ? receiverClasses(spec, names.length) : Array.from(names.keys());
    if (!this.#isLarge || spec.overrides.length > 0 || !onlyDelays(spec.defaults, spec.defaults)) return;
    this.#latency = spec.defaults.latency;
    this.#delays = new Array<undefined>(names.length).fill(undefined);
  }

  /** The number of entries that the network keeps for pairs of nodes, to model bandwidth and FIFO order. */
  get pairCount(): number {
    return this.#busyUntilUs.size + this.#lastArrivalUs.size;
  }

  /** Resets the network for another run with the same nodes. The caller must reseed the random streams. */
  reset(): void {
    this.conditions = [];
    this.#version++;
    // Clearing a Map allocates a new table, even if the Map is empty.
    if (this.unusedConditions.size > 0) this.unusedConditions.clear();
    if (this.triggered.size > 0) this.triggered.clear();
    if (this.#busyUntilUs.size > 0) this.#busyUntilUs.clear();
    if (this.#lastArrivalUs.size > 0) this.#lastArrivalUs.clear();
  }

  /**
   * Decides the delay, drop reason and duplication of a message sent now, and stores the results in this object's
   * fields.
   */
  route(from: NodeId, to: NodeId, nowUs: number, kind: string, sizeBytes: number): void {
    this.copyDelayUs = -1;
    if (this.#latency !== undefined && this.conditions.length === 0) {
      const delays = (this.#delays[from] ??= this.#linkOf(from, from).delays);
      this.dropReason = DropReason.none;
      this.delayUs = sampleUs(this.#latency, delays);
      return;
    }
    const link = this.#linkOf(from, to);
    if (link.plain) {
      this.dropReason = DropReason.none;
      this.delayUs = sampleUs(link.latency, link.delays);
      return;
    }
    this.#routeSlowPath(link, from * this.#names.length + to, nowUs, kind, sizeBytes);
  }

  /** Returns the connection settings between two nodes, or undefined if the link does not use connections. */
  connectionOf(from: NodeId, to: NodeId): ConnectionSpec | undefined {
    return from === to ? undefined : this.#linkOf(from, to).spec.connections;
  }

  /** Returns a link's settings, and its probability of loss under the active faults. */
  stateOf(from: NodeId, to: NodeId): { readonly spec: LinkSpec; readonly loss: number } {
    return this.#linkOf(from, to);
  }

  /**
   * Like `route`, but for a packet on a connection. The packet is never duplicated and never overflows the send buffer.
   *
   * A dropped packet still gets a delay, because its loss is processed at the time when it would have arrived. That
   * delay is the link's base latency, without delays added by faults.
   */
  routePacket(from: NodeId, to: NodeId, nowUs: number, kind: string, sizeBytes: number): void {
    const link = this.#linkOf(from, to);
    const { spec } = link;
    const latency = spec.latencyByMessage?.[kind] ?? spec.latency;
    this.dropReason = this.#sampleDrop(link);
    this.delayUs =
      this.#transmit(spec, from * this.#names.length + to, nowUs, sizeBytes) +
      (this.dropReason === DropReason.none
        ? this.#samplePropagationUs(link, latency, this.#lossStreamOf(link))
        : sampleUs(latency, link.delays));
  }

  /**
   * Samples the delay, in microseconds, of a link that is currently under a `slow-link` fault. Returns 0 for other
   * links.
   */
  sampleSlowDelayUs(from: NodeId, to: NodeId): number {
    const link = this.#linkOf(from, to);
    return link.factor === 1 && link.addUs === 0
      ? 0
      : this.#samplePropagationUs(link, link.latency, this.#lossStreamOf(link));
  }

  /** Decides whether the link, in its current state, drops one transmission of a connection's packet. Returns a `DropReason`. */
  samplePacketDrop(from: NodeId, to: NodeId): number {
    return this.#sampleDrop(this.#linkOf(from, to));
  }

  /** Decides whether a fault with a `filter` drops one transmission of a connection's packet. Returns a `DropReason`. */
  sampleFilterDrop(connection: Connection, from: NodeId, to: NodeId): number {
    let reason: number = DropReason.none;
    for (const condition of this.conditions) {
      if (!matches(condition, connection) || condition.probability === 0) continue;
      this.unusedConditions.delete(condition.id);
      if (this.#lossStreamOf(this.#baseLinkOf(from, to))() < (condition.probability ?? 1))
        reason = DropReason.loss;
    }
    return reason;
  }

  /** Whether a fault with a `filter` drops every packet of a connection. Marks that fault as having had an effect. */
  blocks(connection: Connection): boolean {
    const blocking = this.conditions.find((one) => isBlocking(one) && matches(one, connection));
    if (blocking !== undefined) this.unusedConditions.delete(blocking.id);
    return blocking !== undefined;
  }

  /** Returns the faults that drop every packet of a connection, because they match it or block one of its links. */
  blockersOf(connection: Connection): Condition[] {
    const [{ node: a }, { node: b }] = connection.ends;
    return this.conditions.filter(
      (one) =>
        isBlocking(one) && (matches(one, connection) || coversLink(one, a, b) || coversLink(one, b, a)),
    );
  }

  /** Whether a fault with a `filter` applies to a connection. */
  isFiltered(connection: Connection): boolean {
    return this.conditions.some((condition) => matches(condition, connection));
  }

  /**
   * Whether the link is blocked or has 100% loss now. As a side effect, marks the faults on the link as having had an
   * effect.
   */
  dropsEverything(from: NodeId, to: NodeId): boolean {
    const link = this.#linkOf(from, to);
    return link.blocked || link.loss === 1;
  }

  /**
   * Returns true if a partition, a cut or total loss currently separates two nodes. Unlike `isBlocked`, it does not
   * mark the fault as having had an effect.
   */
  isCutOff(from: NodeId, to: NodeId): boolean {
    return (
      from !== to &&
      this.conditions.some((condition) => isBlocking(condition) && coversLink(condition, from, to))
    );
  }

  /**
   * Returns whether messages can pass between two nodes in both directions, however slowly. Marks only the faults that
   * prevent this as having had an effect.
   */
  canExchange(one: NodeId, other: NodeId): boolean {
    return !this.#isSevered(one, other) && !this.#isSevered(other, one);
  }

  #isSevered(from: NodeId, to: NodeId): boolean {
    if (this.isCutOff(from, to)) return this.dropsEverything(from, to);
    return this.#hasDeadLinks && from !== to && this.#baseLinkOf(from, to).loss === 1;
  }

  /**
   * Returns true if the link is currently blocked. As a side effect, marks the faults on the link as having had an
   * effect.
   */
  isBlocked(from: NodeId, to: NodeId): boolean {
    return this.conditions.length > 0 && this.#linkOf(from, to).blocked;
  }

  addCondition(condition: Condition): void {
    this.conditions.push(condition);
    this.unusedConditions.add(condition.id);
    this.#version++;
  }

  removeConditions(shouldRemove: (condition: Condition) => boolean): void {
    this.conditions = this.conditions.filter((condition) => !shouldRemove(condition));
    this.#version++;
  }

  /** Returns the nodes that are still transmitting at `timeUs`, each with the time at which its last link becomes idle, µs. */
  sendersBusyAt(timeUs: number): Iterable<readonly [NodeId, number]> {
    if (this.#busyUntilUs.size === 0) return [];
    const senders = new Map<NodeId, number>();
    for (const [pair, untilUs] of this.#busyUntilUs) {
      const from = Math.floor(pair / this.#names.length);
      if (untilUs >= (senders.get(from) ?? timeUs)) senders.set(from, untilUs);
    }
    return senders;
  }

  checkpoint(): NetworkCheckpoint {
    return {
      conditions: this.conditions.slice(),
      unusedConditions: Array.from(this.unusedConditions),
      triggered: Array.from(this.triggered),
      busyUntilUs: Array.from(this.#busyUntilUs),
      lastArrivalUs: Array.from(this.#lastArrivalUs),
    };
  }

  restore(checkpoint: NetworkCheckpoint): void {
    this.conditions = checkpoint.conditions.slice();
    this.unusedConditions = new Set(checkpoint.unusedConditions);
    this.#version++;
    this.triggered = new Set(checkpoint.triggered);
    for (const [pair, us] of checkpoint.busyUntilUs) this.#busyUntilUs.set(pair, us);
    for (const [pair, us] of checkpoint.lastArrivalUs) this.#lastArrivalUs.set(pair, us);
  }

  #routeSlowPath(link: Link, pair: number, nowUs: number, kind: string, sizeBytes: number): void {
    const { spec } = link;
    const latency = spec.latencyByMessage?.[kind] ?? spec.latency;
    const random = this.#lossStreamOf(link);
    this.dropReason = this.#sampleDrop(link);
    const wireUs = this.#serialize(spec, pair, nowUs, sizeBytes);
    this.delayUs = this.#inOrder(
      spec,
      pair,
      nowUs,
      wireUs + this.#samplePropagationUs(link, latency, random),
    );
    if (link.duplicate === 0 || random() >= link.duplicate) return;
    this.copyDelayUs = this.#inOrder(
      spec,
      pair,
      nowUs,
      wireUs + this.#samplePropagationUs(link, latency, random),
    );
  }

  #lossStreamOf(link: Link): RandomStream {
    return (link.lossStream ??= this.#streams.get(`chance:${link.name}`));
  }

  /**
   * Decides whether the link drops a message. Returns the reason, or `DropReason.none` if the message gets through.
   *
   * The random number for packet loss is drawn even if the link is blocked. Later messages thus get the same random
   * numbers with and without a partition.
   */
  #sampleDrop(link: Link): number {
    const isLost = link.loss > 0 && this.#lossStreamOf(link)() < link.loss;
    if (link.blocked) return DropReason.cut;
    return isLost ? DropReason.loss : DropReason.none;
  }

  /**
   * Returns a message's delay, extended on a FIFO link so that the message cannot overtake earlier ones. Earlier
   * messages that were dropped do not hold it up.
   */
  #inOrder(spec: LinkSpec, pair: number, nowUs: number, delayUs: number): number {
    if (!spec.fifo) return delayUs;
    const arrivalUs = Math.max(nowUs + delayUs, this.#lastArrivalUs.get(pair) ?? 0);
    if (this.dropReason === DropReason.none) this.#lastArrivalUs.set(pair, arrivalUs);
    return arrivalUs - nowUs;
  }

  #samplePropagationUs(link: Link, latency: Distribution, random: RandomStream): number {
    const { spec } = link;
    let us = sampleUs(latency, link.delays);
    if (link.factor !== 1 || link.addUs > 0) us = Math.round(us * link.factor) + link.addUs;
    if (link.reorder > 0 && random() < link.reorder) us += sampleUs(spec.reorderDelay, random);
    return us;
  }

  /** Returns the queueing and transmission delay, in microseconds. Sets `dropReason` if the buffer overflows. */
  #serialize(spec: LinkSpec, pair: number, nowUs: number, sizeBytes: number): number {
    if (spec.bandwidth === undefined) return 0;
    const startUs = Math.max(nowUs, this.#busyUntilUs.get(pair) ?? 0);
    const waitingBytes = (startUs - nowUs) * spec.bandwidth;
    if (spec.bufferBytes !== undefined && waitingBytes + sizeBytes > spec.bufferBytes) {
      if (this.dropReason === DropReason.none) this.dropReason = DropReason.overflow;
      return Math.ceil(startUs - nowUs);
    }
    return this.#transmit(spec, pair, nowUs, sizeBytes);
  }

  #transmit({ bandwidth }: LinkSpec, pair: number, nowUs: number, sizeBytes: number): number {
    if (bandwidth === undefined) return 0;
    const startUs = Math.max(nowUs, this.#busyUntilUs.get(pair) ?? 0);
    // Keep the time at which the link becomes idle fractional, and round only the returned delay. Rounding each
    // transmission time would limit every link to one message per microsecond.
    const doneUs = startUs + sizeBytes / bandwidth;
    this.#busyUntilUs.set(pair, doneUs);
    return Math.ceil(doneUs - nowUs);
  }

  /** Returns the link between two nodes, with the active conditions applied. */
  #linkOf(from: NodeId, to: NodeId): Link {
    const link = this.#baseLinkOf(from, to);
    // Faults never affect a node's link to itself.
    return this.conditions.length === 0 || from === to ? link : this.#underConditions(link, from, to);
  }

  #baseLinkOf(from: NodeId, to: NodeId): Link {
    return this.#links[from]?.[this.#columns[to]!] ?? this.#createLink(from, to);
  }

  #underConditions(link: Link, from: NodeId, to: NodeId): Link {
    if (link.version !== this.#version) {
      link.version = this.#version;
      link.variants = undefined;
      link.current = undefined;
    }
    if (link.current !== undefined) return link.current;
    let current = link;
    for (const condition of this.conditions)
      if (coversLink(condition, from, to)) current = variantOf(current, condition);
    if (this.unusedConditions.size > 0) {
      const applied = this.conditions.filter((condition) => coversLink(condition, from, to));
      // Mark the faults on this link as having had an effect, so that they are not reported as unused. If a fault drops
      // every message on the link, it makes the others irrelevant, so mark only that fault. Prefer a cut or partition
      // to 100% packet loss, because a cut or partition also drops messages in flight.
      const all = applied.filter(isBlocking);
      const blocking = all.find(({ kind }) => kind !== "packet-loss") ?? all[0];
      for (const condition of blocking === undefined ? applied : [blocking])
        if (canAffect(condition, link.spec)) this.unusedConditions.delete(condition.id);
    }
    if (!link.isShared) link.current = current;
    return current;
  }

  /** Creates the fault-free link for a pair of nodes on first use. */
  #createLink(from: NodeId, to: NodeId): Link {
    const name = `${this.#names[from]!}>${this.#isLarge ? "*" : this.#names[to]!}`;
    const spec = this.#overrides
      .filter(({ links }) => hasLink(links, from, to))
      .reduce((base, one) => withOverride(base, one.link), this.#spec.defaults);
    const link = newLink(spec, name, this.#streams.get(`link:${name}`), this.#isLarge);
    (this.#links[from] ??= [])[this.#columns[to]!] = link;
    return link;
  }
}

/** Numbers the nodes so that two have the same number if they are receivers in the same overrides. */
function receiverClasses({ overrides }: NetworkSpec, count: number): number[] {
  const signatures = new Array<string>(count).fill("");
  overrides.forEach(({ to }, index) => {
    for (const node of to) signatures[node] += `${index} `;
  });
  const classes = new Map(Array.from(new Set(signatures), (signature, index) => [signature, index]));
  return signatures.map((signature) => classes.get(signature)!);
}

/**
 * Applies an override to a link spec. An override of `latencyByMessage` replaces only the message kinds that it names.
 */
function withOverride(base: LinkSpec, override: Partial<LinkSpec>): LinkSpec {
  const spec = { ...base, ...override };
  return override.latencyByMessage === undefined
    ? spec
    : { ...spec, latencyByMessage: { ...base.latencyByMessage, ...override.latencyByMessage } };
}

function newLink(spec: LinkSpec, name: string, delays: RandomStream, isShared: boolean): Link {
  const link: Link = {
    latency: spec.latency,
    plain: true,
    delays,
    isShared,
    spec,
    lossStream: undefined,
    name,
    blocked: false,
    loss: spec.loss,
    duplicate: spec.duplicate,
    reorder: spec.reorder,
    factor: 1,
    addUs: 0,
    variants: undefined,
    current: undefined,
    version: 0,
  };
  link.plain = isPlain(link);
  return link;
}

/**
 * Returns a copy of `link` with the network fault `condition` applied. The copy uses the same random streams as `link`.
 */
function variantOf(link: Link, condition: Condition): Link {
  const variants = (link.variants ??= new Map());
  const known = variants.get(condition.id);
  if (known !== undefined) return known;
  const variant = newLink(link.spec, link.name, link.delays, link.isShared);
  variant.blocked = link.blocked;
  variant.loss = link.loss;
  variant.duplicate = link.duplicate;
  variant.reorder = link.reorder;
  variant.factor = link.factor;
  variant.addUs = link.addUs;
  applyCondition(variant, condition);
  variant.plain = isPlain(variant);
  variants.set(condition.id, variant);
  return variant;
}

function coversLink({ links, filter }: Condition, from: NodeId, to: NodeId): boolean {
  return filter === undefined && hasLink(links, from, to);
}

function matches({ links, filter }: Condition, { dialer, ends, openedUs }: Connection): boolean {
  if (filter === undefined) return false;
  const dialed = ends[ends[0].node === dialer ? 1 : 0].node;
  const isNew = openedUs >= filter.sinceUs;
  return filter.connections === "established"
    ? !isNew && (hasLink(links, dialer, dialed) || hasLink(links, dialed, dialer))
    : (isNew || filter.connections === "dialed") && hasLink(links, dialer, dialed);
}

function isBlocking({ kind, probability }: Condition): boolean {
  return kind === "partition" || kind === "cut" || (kind === "packet-loss" && probability === 1);
}

function canAffect(
  { kind, probability, addUs }: Condition,
  { connections, latency, latencyByMessage }: LinkSpec,
): boolean {
  if (kind === "slow-link") return addUs !== 0 || latencyByMessage !== undefined || meanUs(latency) > 0;
  return probability !== 0 && (kind !== "duplicate" || connections === undefined);
}

function applyCondition(link: Link, condition: Condition): void {
  const probability = condition.probability ?? 0;
  switch (condition.kind) {
    case "partition":
    case "cut":
      link.blocked = true;
      return;
    case "slow-link":
      link.factor *= condition.factor ?? 1;
      link.addUs += condition.addUs ?? 0;
      return;
    case "packet-loss":
      link.loss = unionProbability(link.loss, probability);
      return;
    case "duplicate":
      link.duplicate = unionProbability(link.duplicate, probability);
      return;
    case "reorder":
      link.reorder = unionProbability(link.reorder, probability);
  }
}

/** Returns the probability that at least one of two independent events occurs. */
function unionProbability(p: number, q: number): number {
  return 1 - (1 - p) * (1 - q);
}

/**
 * Returns true if, with the given probabilities, every message arrives exactly once after an independent delay from the
 * same distribution.
 */
function onlyDelays(
  { loss, duplicate, reorder }: Pick<LinkSpec, "loss" | "duplicate" | "reorder">,
  { fifo, latencyByMessage, bandwidth }: LinkSpec,
): boolean {
  return (
    loss === 0 &&
    duplicate === 0 &&
    reorder === 0 &&
    !fifo &&
    latencyByMessage === undefined &&
    bandwidth === undefined
  );
}

function isPlain(link: Link): boolean {
  return !link.blocked && link.factor === 1 && link.addUs === 0 && onlyDelays(link, link.spec);
}
