import { formatDuration } from "../../base/index.ts";
import { abstractState } from "./abstract-state.ts";
import type { FaultKind } from "./draw-faults.ts";
import type { Campaign } from "./draw-trial.ts";
import { wholeMs, type Luck } from "./random.ts";
import type { Trial } from "./run-trial.ts";
import type { DocumentData, Subject } from "./subject.ts";

/** Fault kinds that take a single node out of service. */
const KINDS = ["crash", "pause", "isolate"] as const satisfies readonly FaultKind[];

/** Probability that a state change triggers a fault. */
const STRIKES = 0.3;
/** Maximum delay from a state change to its fault: about two message latencies. */
const LONGEST_DELAY_US = 12_000;
/** Minimum fault duration. Faults must last long enough for other nodes to detect them and take over. */
const SHORTEST_US = 50_000;
const LONGEST_US = 1_200_000;

/**
 * Injects faults during a run. Shortly after the replicas change state, while messages about the change are still in
 * flight, it takes out a node, usually the leader. Faults at random times rarely hit several such windows in a row.
 */
export class Pursuit {
  readonly #subject: Subject;
  readonly #untilUs: number;
  readonly #luck: Luck;
  readonly #kinds: readonly (typeof KINDS)[number][];
  readonly #most: number;
  readonly #faults: DocumentData[] = [];
  readonly #states: Set<string>;
  #state = "";

  /** Adds each abstract state that it observes to `states`. */
  constructor(subject: Subject, { trouble, activeUs }: Campaign, states: Set<string>, luck: Luck) {
    this.#states = states;
    this.#subject = subject;
    this.#untilUs = activeUs;
    this.#luck = luck;
    const drawn = KINDS.filter((kind) => trouble.kinds.includes(kind));
    this.#kinds = drawn.length > 0 ? drawn : KINDS;
    this.#most = 2 + trouble.count;
  }

  /** The injected faults, in scenario syntax. */
  get faults(): readonly DocumentData[] {
    return this.#faults;
  }

  look(cluster: Trial["cluster"]): void {
    if (this.#faults.length === this.#most || cluster.nowUs >= this.#untilUs) return;
    const state = abstractState(cluster);
    if (state === this.#state) return;
    this.#state = state;
    this.#states.add(state);
    if (this.#luck.chance(STRIKES)) this.#strike(cluster);
  }

  #strike(cluster: Trial["cluster"]): void {
    const atUs = wholeMs(cluster.nowUs + 1_000 + this.#luck.below(LONGEST_DELAY_US));
    const mostUs = Math.min(LONGEST_US, this.#untilUs - atUs);
    if (mostUs < SHORTEST_US) return;
    const kind = this.#luck.pick(this.#kinds);
    const { hasLeader, replicas } = this.#subject;
    const node = hasLeader && this.#luck.chance(0.7) ? "leader" : this.#luck.pick(replicas);
    const forUs = this.#luck.spanUs(SHORTEST_US, mostUs);
    cluster.addFault({ atUs, fault: { do: kind, nodes: [node], forUs } }, this.#faults.length);
    this.#faults.push({ at: formatDuration(atUs), [kind]: node, for: formatDuration(forUs) });
  }
}
