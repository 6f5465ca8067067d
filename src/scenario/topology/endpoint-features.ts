/** The properties of a scenario's endpoints that determine which endpoint checks run and what they expect. */
import { addToGroup } from "../../base/index.ts";
import { splitTarget, type Amounts, type EndpointInfo } from "../../runtime/index.ts";
import { EndpointGraph, formatSite, isAsync, type Site } from "./endpoints.ts";
import { isStore, systemsBehind, type System } from "./systems.ts";

const NO_AMOUNTS: Amounts = { added: 0, subtracted: 0 };
const VARYING_AMOUNTS: Amounts = { added: NaN, subtracted: NaN };

/** The maximum call depth for summing update amounts. Deeper recursion could overflow the stack. */
const MAX_DEPTH = 200;

/** A step that is marked with `sagaStep`. */
export interface SagaStepSite extends Site {
  /** Identifies the step within its service. */
  readonly path: string;
  readonly isOptional: boolean;
}

export class EndpointFeatures {
  readonly #systems: readonly System[];
  readonly #graph: EndpointGraph;
  readonly #endpoints: readonly (Site & { readonly info: EndpointInfo })[];
  readonly #amounts = new Map<string, Amounts>();
  /** The steps of each choreographed saga, by saga and service. */
  readonly #participants = new Map<string, Map<string, SagaStepSite[]>>();
  readonly #downstream = new Map<string, ReadonlySet<string>>();

  constructor(systems: readonly System[]) {
    const graph = (this.#graph = new EndpointGraph(systems));
    this.#systems = systems;
    this.#endpoints = systems.flatMap((system) =>
      Array.from(graph.endpointsOf(system) ?? [], ([endpoint, info]) => ({ system, endpoint, info })),
    );
    for (const { system, endpoint, info } of this.#endpoints)
      for (const { saga, path, isOptional } of info.sagaSteps) {
        if (!this.#participants.has(saga)) this.#participants.set(saga, new Map());
        addToGroup(this.#participants.get(saga)!, system.name ?? "cluster", {
          system,
          endpoint,
          path,
          isOptional,
        });
      }
  }

  /**
   * Whether a deadlock is possible. It is possible if a step holds a pool or lock, if a chain of calls returns to a
   * service where it already holds a worker slot, or if a chain returns to a queue that blocks its producers.
   */
  get mayDeadlock(): boolean {
    if (this.#endpoints.some(({ info }) => info.holdsResources)) return true;
    const neverWaits = (system: System): boolean => isAsync(system) && !blocksProducers(system);
    const starts = [...this.#endpoints.map(({ system }) => system), ...this.#systems.filter(blocksProducers)];
    return Array.from(new Set(starts)).some((system) =>
      [system, ...systemsBehind(system, this.#systems, neverWaits)].some(
        (caller) =>
          !neverWaits(caller) && this.#graph.callsOf(caller).some((call) => call.system === system.name),
      ),
    );
  }

  get hasSagas(): boolean {
    return this.#endpoints.some(({ info }) => info.hasSaga);
  }

  get hasBalancedEndpoint(): boolean {
    return this.uses("update") && this.#endpoints.some((site) => this.#isBalanced(site));
  }

  uses(use: "update" | "lease"): boolean {
    return this.#endpoints.some(({ system, endpoint }) =>
      this.#graph.callsFrom(system, endpoint).some((call) => call.use === use),
    );
  }

  /** Returns whether the updates of an endpoint, and of everything that it calls, add up to zero if no step fails. */
  isBalanced(name: string, endpoint: string): boolean {
    const system = this.#graph.system(name);
    return (
      system !== undefined &&
      this.#graph.endpointsOf(system) !== undefined &&
      this.#isBalanced(this.#graph.siteAt(system, endpoint))
    );
  }

  /** Returns whether a request to an endpoint can cause a call that has an effect. */
  delegates(name: string, endpoint: string): boolean {
    const graph = this.#graph;
    const system = graph.system(name);
    return (
      system !== undefined &&
      graph
        .callsFrom(system, graph.siteAt(system, endpoint).endpoint)
        .some((call) => call.use !== "lease" && call.only !== "reads" && graph.accessOfCall(call) !== "read")
    );
  }

  /** Returns the steps of a choreographed saga, by service. */
  participantsOf(saga: string): ReadonlyMap<string, readonly SagaStepSite[]> {
    return this.#participants.get(saga) ?? new Map();
  }

  /** Returns whether a request to `from` can lead to a request to `to`, also through queues and streams. */
  leadsTo(from: Site, to: Site): boolean {
    const graph = this.#graph;
    if (!this.#downstream.has(formatSite(from))) {
      const reached = new Map([[formatSite(from), from]]);
      for (const { system, endpoint } of reached.values())
        for (const call of graph.callsFrom(system, endpoint)) {
          const relayed = graph.endpointsOf(system) === undefined ? endpoint : undefined;
          const next = graph.siteAt(graph.system(call.system)!, call.endpoint ?? relayed);
          reached.set(formatSite(next), next);
        }
      this.#downstream.set(formatSite(from), new Set(reached.keys()));
    }
    return this.#downstream.get(formatSite(from))!.has(formatSite(to));
  }

  #isBalanced(site: Site): boolean {
    const { added, subtracted } = this.#amountsOf(site, 0);
    return added > 0 && added === subtracted;
  }

  #amountsOf(site: Site, depth: number): Amounts {
    const key = formatSite(site);
    if (isStore(site.system) && site.endpoint === "read") return NO_AMOUNTS;
    if (this.#amounts.has(key) || depth > MAX_DEPTH) return this.#amounts.get(key) ?? VARYING_AMOUNTS;
    // Store a placeholder first, so that a cycle through a queue ends the recursion.
    this.#amounts.set(key, VARYING_AMOUNTS);
    const graph = this.#graph;
    const ofCall = (name: string, endpoint: string | undefined): Amounts => {
      const callee = graph.system(name);
      return callee === undefined ? NO_AMOUNTS : this.#amountsOf(graph.siteAt(callee, endpoint), depth + 1);
    };
    let amounts = graph
      .endpointsOf(site.system)
      ?.get(site.endpoint!)
      ?.amountsOf((target) => ofCall(splitTarget(target).system, splitTarget(target).endpoint));
    amounts ??= graph
      .callsFrom(site.system, site.endpoint)
      .reduce((sum, { system, endpoint, probability = 1, only, isConditional }) => {
        const { added, subtracted } =
          only === "reads" ? NO_AMOUNTS : ofCall(system, endpoint ?? site.endpoint);
        if ((probability < 1 || isConditional === true) && added !== subtracted) return VARYING_AMOUNTS;
        return { added: sum.added + added, subtracted: sum.subtracted + subtracted };
      }, NO_AMOUNTS);
    this.#amounts.set(key, amounts);
    return amounts;
  }
}

function blocksProducers({ program, settings }: System): boolean {
  return program.forwarding?.blocksProducers?.(settings.options) === true;
}
