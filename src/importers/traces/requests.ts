/** Joins spans into trees of requests. A request has its server's view, and its caller's view if it has a caller. */
import { addToGroup, formatList, pluralize, pushAll } from "../../base/index.ts";
import { findRepeats, type Repeats } from "./span-order.ts";
import { ID_PLACEHOLDER, OUTCOMES, type Outcome } from "./conventions.ts";
import type { Process, SpanKind } from "./span-formats.ts";
import { COLUMN, NO_PROCESS, RowIndex, type Operation, type SpanTable } from "./span-table.ts";

export interface Service {
  /** The name in the traces. */
  readonly name: string;
  readonly endpoints: Map<string, Endpoint>;
  /** Whether the name of an endpoint comes from a URL's path instead of a route. */
  hasPaths: boolean;
  /** Set if its traces often have requests without a parent, which may be calls that it made. */
  mayHideCalls?: true;
}

export interface Endpoint {
  readonly service: Service;
  readonly words: readonly string[];
  requests: Request[];
  /** The endpoints that it calls in a loop, and whose retries cannot be told from the next item. */
  uncertainRetries?: Set<Endpoint>;
}

/** Times are microseconds since the first span. `startUs` and `endUs` use the server's clock, and the others the caller's. */
export interface Request {
  endpoint: Endpoint;
  /** The index of the process that served it, or -1 if no span says. */
  instance: number;
  /**
   * The span behind `startUs` and `endUs`. `client` is a call to a system that records no spans. `root` is a span that
   * served no caller. With `lost`, the server's span is missing, so only the caller's view is known.
   */
  readonly source: "server" | "client" | "root" | "lost";
  startUs: number;
  endUs: number;
  readonly hasFailed: boolean;
  /** The time that it waited for a slot or a lock after `startUs`. */
  queuedUs: number;
  /** The calls that it made, in order of `sentUs`. Once retries are known, only the first attempts. */
  calls: Request[];
  caller: Request | undefined;
  sentUs: number;
  receivedUs: number;
  outcome: Outcome;
  /** Whether a span of the caller gave `sentUs` and `receivedUs`. Otherwise, they are the server's times. */
  hasClientSpan: boolean;
  /** Set if the caller did not wait for it: the topic or queue, or "" if there is none. */
  topic: string | undefined;
  /** Whether its span names a parent that is not in the traces. */
  readonly isOrphan: boolean;
  /** Set if it arrived while most calls to its service were failing, to the way in which they failed. A pause counts as `timeout`. */
  outage: "error" | "timeout" | undefined;
  /** Whether its service rejected it because too many requests were in flight. */
  isShed: boolean;
  /** Whether its server's clock was set back, so that requests from two periods share its times. */
  isMistimed: boolean;
  /** The next attempt of the same call. */
  retry: Request | undefined;
}

export interface CallGraph {
  readonly services: readonly Service[];
  /** The amount by which the times of one process can be off. */
  readonly toleranceUs: number;
  /** The stated sampling rate of each root request that has one. */
  readonly samplingRates: ReadonlyMap<Request, number>;
  /** The processes, by the `instance` of a request. */
  readonly processes: readonly Process[];
  /** By process, the periods that its spans cover twice. */
  readonly repeats: ReadonlyMap<number, Repeats>;
  readonly notes: string[];
}

/** OpenTelemetry's JavaScript SDK truncates starts to milliseconds, but not durations. */
const COARSE_TOLERANCE_US = 1_500;
const FINE_TOLERANCE_US = 20;
const NO_ROW = -1;
/** The fraction of a service's requests whose calls can be missing without much effect on its times. */
const MAX_HIDDEN_CALLS = 0.2;
/** With more addresses, the databases of one kind count as the nodes of one cluster. */
const MAX_DATABASES = 8;

const isCall = (kind: SpanKind): boolean => kind === "client" || kind === "producer";

export const endpointsOf = (services: readonly Service[]): Endpoint[] =>
  services.flatMap(({ endpoints }) => [...endpoints.values()]);

export const requestsOf = ({ endpoints }: Service): Request[] =>
  ([] as Request[]).concat(...Array.from(endpoints.values(), ({ requests }) => requests));

/** Returns the calls of some requests. `flatMap` takes several times as long. */
export function callsOf(requests: readonly Request[]): Request[] {
  const all: Request[] = [];
  for (const { calls } of requests) pushAll(all, calls);
  return all;
}

/** Returns the first request of a trace. */
export function rootOf(request: Request): Request {
  while (request.caller !== undefined) request = request.caller;
  return request;
}

/** Returns a service's name without the address that keeps unnamed systems apart. */
export const labelOf = ({ name }: Service): string => name.split("\n")[0]!;

function endpointOf(service: Service, words: readonly string[]): Endpoint {
  const key = words.join(" ");
  if (!service.endpoints.has(key)) service.endpoints.set(key, { service, words, requests: [] });
  return service.endpoints.get(key)!;
}

/** Moves requests to another endpoint of their service. */
export function moveRequests(from: Endpoint, wordsOf: (request: Request) => readonly string[]): void {
  const { requests, service } = from;
  service.endpoints.delete(from.words.join(" "));
  for (const request of requests) {
    request.endpoint = endpointOf(service, wordsOf(request));
    request.endpoint.requests.push(request);
  }
}

class GraphBuilder {
  readonly #table: SpanTable;
  readonly #services = new Map<string, Service>();
  readonly #originUs: number;
  /** The rows in topological order, with parents before their children. It omits dropped spans. */
  readonly #order: number[] = [];
  readonly #parents: Int32Array;
  /** The request that each row belongs to. */
  readonly #owners: (Request | undefined)[];
  /** For each client or producer span, the number of requests and nested client spans below it. */
  readonly #served: Int32Array;
  /** The nearest client or producer span at or above each row, within its request. */
  readonly #callRows: Int32Array;
  /** 1 for each row that is a consumer span or has one below it. */
  readonly #hasConsumers: Uint8Array;
  readonly #samplingRates = new Map<Request, number>();
  /** The addresses of each peer that client spans name. */
  readonly #addresses = new Map<string, Set<string>>();
  /** The host names with several parts that name a service. */
  readonly #hosts = new Set<string>();
  readonly #counts = { skewed: 0, batches: 0, orphans: 0, droppedFailures: 0 };

  constructor(table: SpanTable) {
    this.#table = table;
    this.#parents = new Int32Array(table.length).fill(NO_ROW);
    this.#owners = Array.from({ length: table.length });
    this.#served = new Int32Array(table.length);
    this.#callRows = new Int32Array(table.length).fill(NO_ROW);
    this.#hasConsumers = new Uint8Array(table.length);
    let originUs = Infinity;
    for (let row = 0; row < table.length; row++)
      originUs = Math.min(originUs, table.get(row, COLUMN.startUs));
    this.#originUs = originUs;
    for (const { peer, address } of table.operations.values)
      if (peer !== "" && address !== "")
        this.#addresses.set(peer, (this.#addresses.get(peer) ?? new Set()).add(address));
  }

  build(): CallGraph {
    const split = this.#splitScopes();
    const linked = this.#findParents();
    for (const row of this.#order.toReversed()) {
      if (this.#operationOf(row).kind === "consumer") this.#hasConsumers[row] = 1;
      if (this.#hasConsumers[row] === 1 && this.#parents[row] !== NO_ROW)
        this.#hasConsumers[this.#parents[row]!] = 1;
    }
    const requestRows = this.#order.filter((row) => this.#assign(row));
    const targets = new Map<string, Map<Endpoint, number>>();
    for (const row of requestRows) this.#attach(row, linked.get(row), targets);
    for (const row of this.#order)
      if (this.#callRows[row] === row && this.#served[row] === 0) this.#addUnserved(row, targets);
    const services = [...this.#services.values()];
    for (const { requests } of endpointsOf(services))
      // The copy has no spare capacity, which would be most of its size.
      for (const request of requests)
        if (request.calls.length > 0) request.calls = request.calls.toSorted((a, b) => a.sentUs - b.sentUs);
    const { skewed, batches, orphans, droppedFailures } = this.#counts;
    if (orphans > 0) this.#markHiddenCalls(requestRows);
    const withPaths = services.filter(({ hasPaths }) => hasPaths).map(labelOf);
    const notes = [
      split.length > 0 &&
        `These services occur in several namespaces or environments, so each became a service of its own: ${formatList(split)}.`,
      orphans > 0 &&
        `The traces lack the parent of ${pluralize(orphans, "request")}. If most requests of an endpoint have none, they count as load from outside.`,
      droppedFailures > 0 &&
        `The dropped spans include ${pluralize(droppedFailures, "failed call")}. If the recording ends during an incident, a longer one can show more timeouts and retries.`,
      skewed > 0 &&
        `The clocks differ: ${pluralize(skewed, "request")} started before being sent. Constant offsets are corrected.`,
      batches > 0 &&
        `${pluralize(batches, "consumer span")} handled a batch of messages. Each message is given an equal part of its batch's time.`,
      ...services.flatMap((service) => mergeRareNames(service) ?? []),
      this.#hosts.size > 0 &&
        `These services are named after host names, which can contain the name of a customer, so review them before you share the scenario: ${formatList([...this.#hosts])}.`,
      withPaths.length > 0 &&
        `The endpoints of ${formatList(withPaths)} are named after URL paths, because their spans have no \`http.route\`. A name can still contain an ID or a user name, so review the names before you share the scenario.`,
    ].filter((note) => note !== false);
    return {
      services,
      toleranceUs: this.#toleranceUs(),
      samplingRates: this.#samplingRates,
      processes: this.#table.processes.values,
      repeats: this.#findRepeats(),
      notes,
    };
  }

  /** Adds its scope to the name of each service that has several, and returns the original names. */
  #splitScopes(): string[] {
    const { values } = this.#table.processes;
    const byName = Map.groupBy(values, ({ service }) => service);
    const split = new Set(
      [...byName].flatMap(([name, own]) => (own.some(({ scope }) => scope !== own[0]!.scope) ? name : [])),
    );
    for (const [at, one] of values.entries())
      if (split.has(one.service) && one.scope !== "")
        values[at] = { ...one, service: `${one.service}-${one.scope}` };
    return [...split];
  }

  /** Marks the services whose requests often outlast another service's request of the same trace that has no parent. */
  #markHiddenCalls(requestRows: readonly number[]): void {
    const traceOf = (row: number): number => this.#table.get(row, COLUMN.trace);
    const durationOf = (row: number): number =>
      this.#timeOf(row, COLUMN.endUs) - this.#timeOf(row, COLUMN.startUs);
    const shortest = new Map<number, number>();
    for (const row of requestRows) {
      if (this.#parents[row] !== NO_ROW || this.#table.get(row, COLUMN.parent) === 0 || traceOf(row) === 0)
        continue;
      const known = shortest.get(traceOf(row));
      if (known === undefined || durationOf(row) < durationOf(known)) shortest.set(traceOf(row), row);
    }
    for (const [name, rows] of Map.groupBy(requestRows, (row) => this.#serviceNameOf(row))) {
      const longer = rows.filter((row) => {
        const orphan = shortest.get(traceOf(row));
        return (
          orphan !== undefined &&
          this.#serviceNameOf(orphan) !== name &&
          durationOf(orphan) <= durationOf(row)
        );
      });
      if (longer.length > MAX_HIDDEN_CALLS * rows.length) this.#services.get(name)!.mayHideCalls = true;
    }
  }

  #findRepeats(): Map<number, Repeats> {
    const endsUs = new Map<number, number[]>();
    for (let row = 0; row < this.#table.length; row++)
      if (this.#owners[row] !== undefined && this.#operationOf(row).kind === "server")
        addToGroup(endsUs, this.#table.get(row, COLUMN.process), this.#timeOf(row, COLUMN.endUs));
    return new Map(Array.from(endsUs, ([process, own]) => [process, findRepeats(own)]));
  }

  #operationOf(row: number): Operation {
    return this.#table.operations.values[this.#table.get(row, COLUMN.operation)]!;
  }

  #serviceNameOf(row: number): string {
    return (this.#table.processes.values[this.#table.get(row, COLUMN.process)] as Process).service;
  }

  #timeOf(row: number, column: number): number {
    return this.#table.get(row, column) - this.#originUs;
  }

  #outcomeOf(row: number): Outcome {
    return OUTCOMES[this.#table.get(row, COLUMN.outcome)]!;
  }

  #toleranceUs(): number {
    const coarse = this.#order.filter((row) => this.#table.get(row, COLUMN.startUs) % 1_000 === 0).length;
    return coarse > 0.05 * this.#order.length ? COARSE_TOLERANCE_US : FINE_TOLERANCE_US;
  }

  /** Fills in `parents` and `order`. Returns the producer spans that each consumer span links to. */
  #findParents(): Map<number, number[]> {
    const [table, parents] = [this.#table, this.#parents];
    const rows = new RowIndex(table);
    const kept: number[] = [];
    for (let row = 0; row < table.length; row++) {
      if (table.get(row, COLUMN.process) === NO_PROCESS) {
        table.drop("without a service name");
        continue;
      }
      const id = table.get(row, COLUMN.id);
      const twin = rows.get(id);
      if (twin === undefined) rows.set(row);
      else {
        // In Zipkin, a server span can have the ID of its client span. The server span then has the children.
        const [client, server] = this.#operationOf(row).kind === "server" ? [twin, row] : [row, twin];
        const isPair =
          this.#operationOf(client).kind === "client" && this.#operationOf(server).kind === "server";
        if (!isPair || parents[server] !== NO_ROW) {
          table.drop("with the ID of an earlier span");
          continue;
        }
        parents[server] = client;
        rows.set(server);
      }
      kept.push(row);
    }
    for (const row of kept)
      if (parents[row] === NO_ROW) parents[row] = rows.get(table.get(row, COLUMN.parent)) ?? NO_ROW;
    const isProducer = (row: number | undefined): row is number =>
      row !== undefined && this.#operationOf(row).kind === "producer";
    const linked = new Map(
      Array.from(table.links, ([row, ids]) => [row, ids.map((id) => rows.get(id)).filter(isProducer)]),
    );
    const idle = this.#findIdlePolls(kept);
    for (const row of idle) linked.delete(row);
    const polls = this.#detachFromPolls(linked);
    for (const row of idle) polls.add(row);
    this.#sort(polls.size === 0 ? kept : kept.filter((row) => !polls.has(row)));
    return linked;
  }

  /** Returns the spans without children that only fetch messages, if other spans of their process handle them. */
  #findIdlePolls(rows: readonly number[]): number[] {
    if (!this.#table.operations.values.some(({ isPoll }) => isPoll)) return [];
    const processOf = (row: number): number => this.#table.get(row, COLUMN.process);
    const isPoll = (row: number): boolean => this.#operationOf(row).isPoll;
    const handlers = new Set(
      rows.filter((row) => this.#operationOf(row).kind === "consumer" && !isPoll(row)).map(processOf),
    );
    const parents = new Set(
      rows.map((row) => this.#parents[row]!).filter((row) => row !== NO_ROW && isPoll(row)),
    );
    return rows.filter((row) => isPoll(row) && handlers.has(processOf(row)) && !parents.has(row));
  }

  /**
   * Makes a root of each consumer span that links to its producers and is a child of a poll. If all spans of a poll
   * last as long as it does, as those of kafkajs do, they become one batch. Returns the polls that are left over.
   */
  #detachFromPolls(linked: Map<number, number[]>): Set<number> {
    const [table, parents] = [this.#table, this.#parents];
    const durationOf = (row: number): number => table.get(row, COLUMN.endUs) - table.get(row, COLUMN.startUs);
    const isPolled = (row: number): boolean =>
      linked.get(row)!.length > 0 &&
      parents[row] !== NO_ROW &&
      parents[parents[row]!] === NO_ROW &&
      this.#operationOf(parents[row]!).kind !== "producer";
    const internal = table.operations.indexOf("", {
      kind: "internal",
      words: [],
      isPath: false,
      peer: "",
      isProduct: false,
      address: "",
      isPoll: false,
    });
    const polls = new Set<number>();
    for (const [poll, rows] of Map.groupBy([...linked.keys()].filter(isPolled), (row) => parents[row]!)) {
      const isBatch = rows.every((row) => durationOf(row) >= 0.8 * durationOf(poll));
      const roots = isBatch ? rows.slice(0, 1) : rows;
      for (const root of roots) {
        parents[root] = NO_ROW;
        table.set(root, COLUMN.parent, 0);
      }
      if (isBatch) {
        linked.set(
          roots[0]!,
          rows.flatMap((row) => linked.get(row)!),
        );
        parents[poll] = roots[0]!;
        for (const part of [poll, ...rows.slice(1)]) table.set(part, COLUMN.operation, internal);
      } else polls.add(poll);
    }
    return polls;
  }

  #sort(rows: readonly number[]): void {
    const [NEW, ON_PATH, PLACED, IN_CYCLE] = [0, 1, 2, 3];
    const states = new Uint8Array(this.#table.length);
    for (const row of rows) {
      const path: number[] = [];
      let above = row;
      for (; above !== NO_ROW && states[above] === NEW; above = this.#parents[above]!) {
        states[above] = ON_PATH;
        path.push(above);
      }
      const isSound = above === NO_ROW || states[above] === PLACED;
      for (const one of path.reverse()) {
        states[one] = isSound ? PLACED : IN_CYCLE;
        if (isSound) this.#order.push(one);
        else this.#table.drop("whose parents form a cycle");
      }
    }
  }

  /** Assigns a span to the request of its parent, or to a new one. Returns whether it starts a request. */
  #assign(row: number): boolean {
    const { kind, words, peer } = this.#operationOf(row);
    const parent = this.#parents[row]!;
    const above = parent === NO_ROW ? undefined : this.#owners[parent];
    const callRow = parent === NO_ROW ? NO_ROW : this.#callRows[parent]!;
    const name = this.#serviceNameOf(row);
    // The spans of a broker are between a producer and its consumers.
    if (callRow !== NO_ROW && kind !== "consumer" && this.#isBroker(row, callRow)) {
      [this.#owners[row], this.#callRows[row]] = [above, callRow];
      return false;
    }
    const isOrphan = above === undefined && this.#table.get(row, COLUMN.parent) !== 0;
    const isReceived = kind === "server" || kind === "consumer";
    if (isOrphan && !isReceived) {
      this.#table.drop("whose parent is missing");
      if (isCall(kind) && this.#outcomeOf(row) !== "ok") this.#counts.droppedFailures++;
      return false;
    }
    // A server span directly inside another of its service, as a sidecar or a framework adds, is the same request.
    const isPart =
      isCall(kind) || (above?.endpoint.service.name === name && (!isReceived || callRow === NO_ROW));
    if (above !== undefined && isPart) {
      this.#owners[row] = above;
      this.#callRows[row] = isCall(kind) ? row : callRow;
      if (isCall(kind) && callRow !== NO_ROW) this.#served[callRow]!++;
      // A consumer span can cover only the poll, and have the handler as its child.
      if (kind !== "producer" && kind !== "client" && above.topic !== undefined)
        above.endUs = Math.max(above.endUs, this.#timeOf(row, COLUMN.endUs));
      return false;
    }
    const source = isReceived || above !== undefined ? "server" : "root";
    const ownWords = kind === "consumer" && peer !== "" ? ["process", ...peer.split(".")] : words;
    const request = this.#createRequest(row, this.#endpointOf(name, ownWords), source, isOrphan);
    if (kind === "consumer") request.topic = peer;
    if (isOrphan) this.#counts.orphans++;
    if (callRow !== NO_ROW) this.#served[callRow]!++;
    if (isCall(kind)) this.#callRows[row] = row;
    const samplingRate = this.#table.get(row, COLUMN.samplingRate);
    if (above === undefined && samplingRate > 0) this.#samplingRates.set(request, samplingRate);
    this.#owners[row] = request;
    return true;
  }

  #isBroker(row: number, callRow: number): boolean {
    const { kind, peer } = this.#operationOf(callRow);
    return kind === "producer" && (this.#serviceNameOf(row) === peer || this.#hasConsumers[row] === 1);
  }

  #endpointOf(name: string, words: readonly string[]): Endpoint {
    if (!this.#services.has(name)) this.#services.set(name, { name, endpoints: new Map(), hasPaths: false });
    return endpointOf(this.#services.get(name)!, words);
  }

  #createRequest(row: number, endpoint: Endpoint, source: Request["source"], isOrphan = false): Request {
    const [startUs, endUs] = [this.#timeOf(row, COLUMN.startUs), this.#timeOf(row, COLUMN.endUs)];
    const hasFailed = this.#outcomeOf(row) === "error";
    const request: Request = {
      endpoint,
      instance: source === "server" || source === "root" ? this.#table.get(row, COLUMN.process) : -1,
      source,
      startUs,
      endUs,
      hasFailed,
      queuedUs: 0,
      calls: [],
      caller: undefined,
      sentUs: startUs,
      receivedUs: endUs,
      outcome: hasFailed ? "error" : "ok",
      hasClientSpan: false,
      topic: undefined,
      isOrphan,
      outage: undefined,
      isShed: false,
      isMistimed: false,
      retry: undefined,
    };
    endpoint.requests.push(request);
    if (source !== "lost") endpoint.service.hasPaths ||= this.#operationOf(row).isPath;
    return request;
  }

  /** Makes a request a call of the request that has the span in `row`. */
  #call(request: Request, row: number, hasClientSpan: boolean): void {
    request.caller = this.#owners[row]!;
    request.caller.calls.push(request);
    if (!hasClientSpan) return;
    request.hasClientSpan = true;
    request.sentUs = this.#timeOf(row, COLUMN.startUs);
    request.receivedUs = this.#timeOf(row, COLUMN.endUs);
    const outcome = this.#outcomeOf(row);
    request.outcome = outcome === "ok" && request.hasFailed ? "error" : outcome;
  }

  /** The calls that probably have the same target. */
  #signatureOf(row: number): string {
    const { kind, peer } = this.#operationOf(row);
    if (kind === "producer" && peer !== "") return peer;
    return `${this.#serviceNameOf(row)}\n${this.#table.get(row, COLUMN.operation)}`;
  }

  #attach(
    row: number,
    linked: readonly number[] | undefined,
    targets: Map<string, Map<Endpoint, number>>,
  ): void {
    const request = this.#owners[row]!;
    const parent = this.#parents[row]!;
    if (parent === NO_ROW || this.#owners[parent] === undefined) {
      const producers = linked?.filter((producer) => this.#owners[producer] !== undefined) ?? [];
      if (producers.length > 0) this.#attachBatch(row, producers, targets);
      return;
    }
    const callRow = this.#callRows[parent]!;
    if (callRow === NO_ROW) return this.#call(request, parent, false);
    const { kind, peer } = this.#operationOf(callRow);
    if (kind === "producer") request.topic = peer || (request.topic ?? "");
    // A proxy without spans can retry, so that one client span has several server spans.
    this.#call(request, callRow, request.topic !== undefined || this.#served[callRow] === 1);
    if (request.startUs < request.sentUs - COARSE_TOLERANCE_US) this.#counts.skewed++;
    this.#vote(targets, callRow, request.endpoint);
  }

  /** Replaces the request of a consumer span with one for each message that it links to. The first has its calls. */
  #attachBatch(row: number, producers: readonly number[], targets: Map<string, Map<Endpoint, number>>): void {
    const batch = this.#owners[row]!;
    const shareUs = Math.round((batch.endUs - batch.startUs) / producers.length);
    if (producers.length > 1) this.#counts.batches++;
    for (const [index, producer] of producers.entries()) {
      const startUs = batch.startUs + index * shareUs;
      const request = index === 0 ? batch : { ...batch, startUs, calls: [] };
      if (index > 0) batch.endpoint.requests.push(request);
      request.endUs = startUs + shareUs;
      request.topic = this.#operationOf(producer).peer;
      this.#served[producer]!++;
      this.#call(request, producer, true);
      this.#vote(targets, producer, batch.endpoint);
    }
  }

  #vote(targets: Map<string, Map<Endpoint, number>>, row: number, endpoint: Endpoint): void {
    for (const signature of this.#signaturesOf(row)) {
      if (!targets.has(signature)) targets.set(signature, new Map());
      targets.get(signature)!.set(endpoint, (targets.get(signature)!.get(endpoint) ?? 0) + 1);
    }
  }

  /** Returns the signature of a call within its endpoint, and then that within its service. */
  #signaturesOf(row: number): string[] {
    const signature = this.#signatureOf(row);
    return [`${this.#owners[row]!.endpoint.words.join(" ")}\n${signature}`, signature];
  }

  /** Adds a call without a server span. Its target is that of similar calls, or else a system that records no spans. */
  #addUnserved(row: number, targets: ReadonlyMap<string, ReadonlyMap<Endpoint, number>>): void {
    const { kind, words, peer, isProduct, address } = this.#operationOf(row);
    const votes = this.#signaturesOf(row)
      .map((signature) => targets.get(signature))
      .find(Boolean);
    if (votes !== undefined) {
      const [endpoint] = [...votes].reduce((best, one) => (one[1] > best[1] ? one : best));
      const request = this.#createRequest(row, endpoint, "lost");
      if (kind === "producer") request.topic = peer;
      return this.#call(request, row, true);
    }
    const own = this.#serviceNameOf(row);
    const isForeign = own !== this.#owners[row]!.endpoint.service.name;
    const host = address.replace(/:\d*$/, "");
    const named = peer || (isForeign ? own : /^[\d.]*$|[:[]|^localhost$/.test(host) ? "" : host);
    if (named === host && host.includes(".")) this.#hosts.add(host);
    // The address keeps unnamed systems apart. `labelOf` removes it, so that it does not enter the scenario.
    const addresses = this.#addresses.get(peer)?.size ?? 0;
    const isApart = isProduct && addresses > 1 && addresses <= MAX_DATABASES;
    const name =
      named === "" || named === this.#owners[row]!.endpoint.service.name
        ? `external\n${address}`
        : isApart
          ? `${named}\n${address}`
          : named;
    const endpoint = this.#endpointOf(name, kind === "producer" ? ["publish"] : words);
    const request = this.#createRequest(row, endpoint, "client");
    // Otherwise, the addresses of one peer are its replicas.
    if (addresses > 1 && !isApart)
      request.instance = this.#table.processes.indexOf(`${peer}\n${address}`, {
        service: peer,
        scope: "",
        instance: address,
      });
    this.#call(request, row, true);
  }
}

/** The most values that a word of an endpoint's name can have without counting as an ID, and the fewest that can. */
const [MAX_WORD_VALUES, MIN_ID_VALUES] = [40, 5];
const MAX_ENDPOINTS = 60;
/** In a path, a word with fewer requests counts as an ID if other paths have an ID in its place. */
const MIN_ROUTE_REQUESTS = 30;

/** Merges the endpoints whose names differ in a word that has many or rare values, as a user name does. */
function mergeRareNames(service: Service): string | undefined {
  const before = service.endpoints.size;
  const longest = Math.max(
    0,
    ...new Set(Array.from(service.endpoints.values(), ({ words }) => words.length)),
  );
  for (let at = longest - 1; at > 0; at--) {
    const candidates = [...service.endpoints.values()].filter(({ words }) => words.length > at);
    const shapeOf = ({ words }: Endpoint): string => `${words.length} ${words.slice(0, at).join(" ")}`;
    for (const group of Map.groupBy(candidates, shapeOf).values()) {
      const values = new Map<string, Request[]>();
      for (const { words, requests } of group)
        for (const request of requests.slice(0, 3)) addToGroup(values, words[at]!, request);
      const rare = [...values.values()].filter(({ length }) => length < 3).length;
      // The word after an HTTP method names a resource, so a few rare ones are different routes.
      const isId =
        values.size > MAX_WORD_VALUES || (at > 1 && rare >= MIN_ID_VALUES && 2 * rare >= values.size);
      if (isId)
        for (const endpoint of group) moveRequests(endpoint, () => endpoint.words.with(at, ID_PLACEHOLDER));
      else if (service.hasPaths && at > 1 && values.has(ID_PLACEHOLDER))
        for (const endpoint of group.filter(({ requests }) => requests.length < MIN_ROUTE_REQUESTS))
          moveRequests(endpoint, () => endpoint.words.with(at, ID_PLACEHOLDER));
    }
  }
  const ranked = [...service.endpoints.values()].sort((a, b) => b.requests.length - a.requests.length);
  for (const endpoint of ranked.slice(MAX_ENDPOINTS)) moveRequests(endpoint, () => ["other"]);
  if (service.endpoints.size === before) return undefined;
  return `The ${before} operations of ${labelOf(service)} became ${pluralize(service.endpoints.size, "endpoint")}, because they are too many or appear to contain IDs.`;
}

/** Builds the requests of a table. The spans that it leaves out are counted in the table's `dropped`. */
export function buildCallGraph(table: SpanTable): CallGraph {
  return new GraphBuilder(table).build();
}
