import {
  drawUs,
  meanUs,
  type Distribution,
  type RandomStream,
  type RandomStreams,
} from "../../kernel/index.ts";
import type { ConnectionSpec } from "./connection-table.ts";
import { hasLink, linksAcross, type LinkSet } from "./link-set.ts";
import type { NodeId } from "../program/program.ts";

/** A link's behaviour without faults. */
export interface LinkSpec {
  readonly latency: Distribution;
  /** Latencies of single kinds of message, by name. */
  readonly latencyByMessage?: Readonly<Record<string, Distribution>>;
  /** Probabilities a message, 0 … 1. */
  readonly loss: number;
  readonly duplicate: number;
  /** Probability that a message is held back by a further `reorderBy`. */
  readonly reorder: number;
  readonly reorderDelay: Distribution;
  /** In order, as over one TCP connection: no message arrives before one sent earlier. */
  readonly fifo: boolean;
  /** Bytes per µs; without it messages take no time to serialise. */
  readonly bandwidth?: number;
  /** Bytes that may wait to be serialised; more are dropped. */
  readonly bufferBytes?: number;
  /** Messages travel over connections; each by itself unless given. The same both ways. */
  readonly connections?: ConnectionSpec;
}

/** The network without faults: defaults, then overrides for pairs, later ones winning. */
export interface NetworkSpec {
  readonly defaults: LinkSpec;
  readonly overrides: readonly {
    readonly from: readonly NodeId[];
    readonly to: readonly NodeId[];
    readonly link: Partial<LinkSpec>;
  }[];
}

/** Whether messages travel over connections on any link. */
export function hasConnections({ defaults, overrides }: NetworkSpec): boolean {
  return defaults.connections !== undefined || overrides.some(({ link }) => link.connections !== undefined);
}

/** A fault in force on some links. */
export interface Condition {
  readonly id: number;
  readonly kind: "partition" | "cut" | "slow-link" | "packet-loss" | "duplicate" | "reorder";
  readonly links: LinkSet;
  /** The sides of a partition, for drawing. */
  readonly groups?: readonly (readonly NodeId[])[];
  /** `slow`: delay · factor + addUs. */
  readonly factor?: number;
  readonly addUs?: number;
  /** `lossy`, `duplicate`, `reorder`. */
  readonly probability?: number;
}

/** Why a message under way will not arrive; 0 when it will. */
export const DropReason = { none: 0, loss: 1, cut: 2, overflow: 3, fault: 4, crash: 5 } as const;

export interface NetworkCheckpoint {
  readonly conditions: readonly Condition[];
  readonly unusedConditions: readonly number[];
  readonly hasRetransmitted: boolean;
  readonly hasClosedSilent: boolean;
  readonly busyUntilUs: readonly (readonly [pair: number, us: number])[];
  readonly lastArrivalUs: readonly (readonly [pair: number, us: number])[];
}

interface Link {
  /** The random stream for delays. */
  readonly delays: RandomStream;
  /** Of most messages; see `spec.latencyOf`. */
  readonly latency: Distribution;
  /** No loss, duplication, bandwidth, order or condition, all messages alike: only a delay to draw. */
  plain: boolean;
  /** True where all receivers of a sender share this link. */
  readonly isShared: boolean;
  readonly spec: LinkSpec;
  /** Loss, duplication and reordering: a stream of its own, so that adding loss leaves the delays as they were. */
  chance: RandomStream | undefined;
  readonly name: string;
  blocked: boolean;
  loss: number;
  duplicate: number;
  reorder: number;
  factor: number;
  addUs: number;
  /** Under one condition more, by its id: valid while `version` is the network's. */
  variants: Map<number, Link> | undefined;
  /** Under all conditions in force; only where the link is not shared. */
  current: Link | undefined;
  version: number;
}

/** Above this many nodes a link without settings of its own draws from its sender's stream, not from one of its own. */
const OWN_STREAM_NODES = 128;

/**
 * Directed links between all pairs of nodes: the delay and the fate of each message.
 *
 * A message that will be dropped still draws its delay, so the draws of the others do not shift; it is dropped at the
 * moment it would have arrived. Left out: routing, congestion control. Connections are above this: see `connections`.
 */
export class Network {
  /** The route last computed by `route`. */
  delayUs = 0;
  dropReason: number = DropReason.none;
  /** Delay of a duplicate, or −1. */
  copyDelayUs = -1;

  conditions: Condition[] = [];
  /** Ids of current and past conditions that have not affected a message. */
  unusedConditions = new Set<number>();
  readonly #spec: NetworkSpec;
  readonly #streams: RandomStreams;
  readonly #names: readonly string[];
  readonly #overrides: readonly { readonly links: LinkSet; readonly link: Partial<LinkSpec> }[];
  /** By sender and receiver; a row is made when its sender first sends. */
  readonly #links: (Link | undefined)[][] = [];
  /** In a crowd: by sender, the link it shares for all receivers that have no settings of their own. */
  readonly #ordinary: (Link | undefined)[] = [];
  readonly #isCrowded: boolean;
  /** Every link is an ordinary one: a crowd would have rows as large as the square of its size. */
  readonly #isUniform: boolean;
  /** The latency of every link in a uniform network whose links only delay: then a message needs no link at all. */
  readonly #latency: Distribution | undefined;
  /** The random stream for the delays of each sender, if `#latency` is set. */
  readonly #delays: (RandomStream | undefined)[] = [];
  /** Raised whenever conditions change. */
  #version = 0;
  /** True once a connection has sent a packet again. */
  hasRetransmitted = false;
  /** True once a process has closed a connection because its peer was silent. */
  hasClosedSilent = false;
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
    this.#isCrowded = names.length > OWN_STREAM_NODES;
    this.#isUniform = this.#isCrowded && spec.overrides.length === 0;
    if (!this.#isUniform || !onlyDelays(spec.defaults, spec.defaults)) return;
    this.#latency = spec.defaults.latency;
    this.#delays = new Array<undefined>(names.length).fill(undefined);
  }

  /** Goes back to the start, for another run of the same nodes; whoever does so gives the streams another seed. */
  reset(): void {
    this.conditions = [];
    this.#version++;
    // Clearing a Map makes another table, also for one that is empty.
    if (this.unusedConditions.size > 0) this.unusedConditions.clear();
    this.hasRetransmitted = false;
    this.hasClosedSilent = false;
    if (this.#busyUntilUs.size > 0) this.#busyUntilUs.clear();
    if (this.#lastArrivalUs.size > 0) this.#lastArrivalUs.clear();
  }

  /** Decides delay, dropReason and duplication of one message sent now; results are in this object's fields. */
  route(from: NodeId, to: NodeId, nowUs: number, kind: string, sizeBytes: number): void {
    this.copyDelayUs = -1;
    if (this.#latency !== undefined && this.conditions.length === 0) {
      const delays = (this.#delays[from] ??= this.#linkOf(from, from).delays);
      this.dropReason = DropReason.none;
      this.delayUs = drawUs(this.#latency, delays);
      return;
    }
    const link = this.#linkOf(from, to);
    if (link.plain) {
      this.dropReason = DropReason.none;
      this.delayUs = drawUs(link.latency, link.delays);
      return;
    }
    this.#routeWithCare(link, from * this.#names.length + to, nowUs, kind, sizeBytes);
  }

  /** The settings of the connections between two nodes; undefined where each message travels by itself. */
  connectionOf(from: NodeId, to: NodeId): ConnectionSpec | undefined {
    return from === to ? undefined : this.#linkOf(from, to).spec.connections;
  }

  /**
   * Like `route`, for a connection's packet. The packet is never duplicated, and waits for the wire however long the queue is.
   * Faults do not delay a packet that is dropped.
   */
  routePacket(from: NodeId, to: NodeId, nowUs: number, kind: string, sizeBytes: number): void {
    const link = this.#linkOf(from, to);
    const { spec } = link;
    const latency = spec.latencyByMessage?.[kind] ?? spec.latency;
    this.dropReason = this.#drawDrop(link);
    this.delayUs =
      this.#getOntoWire(spec, from * this.#names.length + to, nowUs, sizeBytes) +
      (this.dropReason === DropReason.none
        ? this.#travel(link, latency, this.#chanceOf(link))
        : drawUs(latency, link.delays));
  }

  /** Draws the delay of a link that a `slow` fault applies to now, µs. Returns 0 for other links. */
  drawSlowDelayUs(from: NodeId, to: NodeId): number {
    const link = this.#linkOf(from, to);
    return link.factor === 1 && link.addUs === 0 ? 0 : this.#travel(link, link.latency, this.#chanceOf(link));
  }

  /** Decides whether the link, in its current state, drops one transmission of a connection's packet. Returns a `DropReason`. */
  drawPacketDrop(from: NodeId, to: NodeId): number {
    return this.#drawDrop(this.#linkOf(from, to));
  }

  /** Whether the link is blocked or has 100% loss now. The faults on the link count as having had an effect. */
  dropsEverything(from: NodeId, to: NodeId): boolean {
    const link = this.#linkOf(from, to);
    return link.blocked || link.loss === 1;
  }

  /** Whether a partition, a cut or total loss separates two nodes now. Unlike `isBlocked`, it does not count as traffic that met the fault. */
  isCutOff(from: NodeId, to: NodeId): boolean {
    return (
      from !== to &&
      this.conditions.some((condition) => isBlocking(condition) && hasLink(condition.links, from, to))
    );
  }

  /** True when a message cannot pass from one to the other now. The faults on the link count as having had an effect. */
  isBlocked(from: NodeId, to: NodeId): boolean {
    return this.conditions.length > 0 && this.#linkOf(from, to).blocked;
  }

  lay(condition: Condition): void {
    this.conditions.push(condition);
    this.unusedConditions.add(condition.id);
    this.#version++;
  }

  /** Lifts the conditions for which `isOver` holds. */
  lift(isOver: (condition: Condition) => boolean): void {
    this.conditions = this.conditions.filter((condition) => !isOver(condition));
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
      hasRetransmitted: this.hasRetransmitted,
      hasClosedSilent: this.hasClosedSilent,
      busyUntilUs: Array.from(this.#busyUntilUs),
      lastArrivalUs: Array.from(this.#lastArrivalUs),
    };
  }

  restore(checkpoint: NetworkCheckpoint): void {
    this.conditions = checkpoint.conditions.slice();
    this.unusedConditions = new Set(checkpoint.unusedConditions);
    this.#version++;
    this.hasRetransmitted = checkpoint.hasRetransmitted;
    this.hasClosedSilent = checkpoint.hasClosedSilent;
    for (const [pair, us] of checkpoint.busyUntilUs) this.#busyUntilUs.set(pair, us);
    for (const [pair, us] of checkpoint.lastArrivalUs) this.#lastArrivalUs.set(pair, us);
  }

  #routeWithCare(link: Link, pair: number, nowUs: number, kind: string, sizeBytes: number): void {
    const { spec } = link;
    const latency = spec.latencyByMessage?.[kind] ?? spec.latency;
    const chance = this.#chanceOf(link);
    this.dropReason = this.#drawDrop(link);
    const wireUs = this.#serialise(spec, pair, nowUs, sizeBytes);
    this.delayUs = this.#inOrder(spec, pair, nowUs, wireUs + this.#travel(link, latency, chance));
    if (link.duplicate === 0 || chance() >= link.duplicate) return;
    this.copyDelayUs = this.#inOrder(spec, pair, nowUs, wireUs + this.#travel(link, latency, chance));
  }

  #chanceOf(link: Link): RandomStream {
    return (link.chance ??= this.#streams.get(`chance:${link.name}`));
  }

  /** Returns a `DropReason`. A blocked link draws too, so that later draws do not shift. */
  #drawDrop(link: Link): number {
    const isLost = link.loss > 0 && this.#chanceOf(link)() < link.loss;
    if (link.blocked) return DropReason.cut;
    return isLost ? DropReason.loss : DropReason.none;
  }

  /** On a FIFO link, extends a delay until all earlier messages have arrived. No message waits for a dropped one. */
  #inOrder(spec: LinkSpec, pair: number, nowUs: number, delayUs: number): number {
    if (!spec.fifo) return delayUs;
    const arrivalUs = Math.max(nowUs + delayUs, this.#lastArrivalUs.get(pair) ?? 0);
    if (this.dropReason === DropReason.none) this.#lastArrivalUs.set(pair, arrivalUs);
    return arrivalUs - nowUs;
  }

  #travel(link: Link, latency: Distribution, chance: RandomStream): number {
    const { spec } = link;
    let us = drawUs(latency, link.delays);
    if (link.factor !== 1 || link.addUs > 0) us = Math.round(us * link.factor) + link.addUs;
    if (link.reorder > 0 && chance() < link.reorder) us += drawUs(spec.reorderDelay, chance);
    return us;
  }

  /** Waiting for the wire and getting onto it, µs; marks an overflow as dropReason. */
  #serialise(spec: LinkSpec, pair: number, nowUs: number, sizeBytes: number): number {
    if (spec.bandwidth === undefined) return 0;
    const startUs = Math.max(nowUs, this.#busyUntilUs.get(pair) ?? 0);
    const waitingBytes = (startUs - nowUs) * spec.bandwidth;
    if (spec.bufferBytes !== undefined && waitingBytes + sizeBytes > spec.bufferBytes) {
      if (this.dropReason === DropReason.none) this.dropReason = DropReason.overflow;
      return Math.ceil(startUs - nowUs);
    }
    return this.#getOntoWire(spec, pair, nowUs, sizeBytes);
  }

  #getOntoWire({ bandwidth }: LinkSpec, pair: number, nowUs: number, sizeBytes: number): number {
    if (bandwidth === undefined) return 0;
    const startUs = Math.max(nowUs, this.#busyUntilUs.get(pair) ?? 0);
    // Only the delay is rounded. Rounding each transmission would limit every link to one message per microsecond.
    const doneUs = startUs + sizeBytes / bandwidth;
    this.#busyUntilUs.set(pair, doneUs);
    return Math.ceil(doneUs - nowUs);
  }

  /** The link between two nodes, with the conditions in force. */
  #linkOf(from: NodeId, to: NodeId): Link {
    const link =
      (this.#isUniform ? this.#ordinary[from] : this.#links[from]?.[to]) ?? this.#createLink(from, to);
    // No fault is on the way from a node to itself.
    return this.conditions.length === 0 || from === to ? link : this.#underConditions(link, from, to);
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
      if (hasLink(condition.links, from, to)) current = variantOf(current, condition);
    if (this.unusedConditions.size > 0) {
      const applied = this.conditions.filter(({ links }) => hasLink(links, from, to));
      // Only one of the conditions that drop every message has an effect. A cut takes precedence over loss: it also drops messages in flight.
      const all = applied.filter(isBlocking);
      const blocking = all.find(({ kind }) => kind !== "packet-loss") ?? all[0];
      for (const condition of blocking === undefined ? applied : [blocking])
        if (canAffect(condition, link.spec)) this.unusedConditions.delete(condition.id);
    }
    if (!link.isShared) link.current = current;
    return current;
  }

  /** The link of a pair without faults, made when first used. In a crowd, a sender's ordinary links are one object. */
  #createLink(from: NodeId, to: NodeId): Link {
    const overrides = this.#overrides.filter(({ links }) => hasLink(links, from, to));
    const isShared = this.#isCrowded && overrides.length === 0;
    let link = isShared ? this.#ordinary[from] : undefined;
    if (link === undefined) {
      const name = `${this.#names[from]!}>${this.#isCrowded ? "*" : this.#names[to]!}`;
      const spec = overrides.reduce((base, one) => withOverride(base, one.link), this.#spec.defaults);
      link = newLink(spec, name, this.#streams.get(`link:${name}`), isShared);
      if (isShared) this.#ordinary[from] = link;
    }
    if (!this.#isUniform) {
      const row = (this.#links[from] ??= new Array<Link | undefined>(this.#names.length).fill(undefined));
      row[to] = link;
    }
    return link;
  }
}

/** An override of `latencyOf` replaces only the kinds of message that it names. */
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
    chance: undefined,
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

/** The link under one condition more. Its random streams are the same. */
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
      link.loss = either(link.loss, probability);
      return;
    case "duplicate":
      link.duplicate = either(link.duplicate, probability);
      return;
    case "reorder":
      link.reorder = either(link.reorder, probability);
  }
}

/** The probability that at least one of two independent events occurs. */
function either(p: number, q: number): number {
  return 1 - (1 - p) * (1 - q);
}

/** Whether all messages arrive, once and after a delay that is drawn alike for each, with the chances in force. */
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
