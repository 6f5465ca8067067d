import { dataOf, formatFlowYaml, withoutFailures, type Scenario } from "../../scenario/index.ts";
import type { NodeEvent } from "./local-steps.ts";
import type { Search } from "./search.ts";
import { Cost } from "./bounds.ts";
import { MOVE_WIDTH } from "./cells.ts";

/** The sections that are copied from the checked scenario into the counterexample, without their `failures`. */
const PRESERVED_SECTIONS = ["cluster", "services"] as const;

/** One step of a counterexample, in words. */
export interface CounterexampleStep {
  readonly node: string;
  /** What happens at the node, such as `receives Vote from n2`. */
  readonly action: string;
  /** The messages that the node sends in this step, such as `Vote to n2`. Empty if there are none. */
  readonly sends: string;
  /** The time by which the counterexample's scenario has executed the step. */
  readonly atUs: number;
}

export interface Counterexample {
  /** The text of a scenario that replays the steps. */
  readonly text: string;
  readonly steps: readonly CounterexampleStep[];
}

/**
 * Formats the steps that lead to a violation as a scenario that replays them. The scenario uses `scheduling: manual`,
 * in which messages arrive and timers fire only when an entry in `faults` says so. It has one such entry per
 * millisecond.
 *
 * `description` describes the violation, and `check` names the violated invariant, if any.
 */
export function formatCounterexample(
  scenario: Scenario,
  search: Search,
  steps: readonly PathStep[],
  { description, check }: { readonly description: string; readonly check?: string },
): Counterexample {
  const data = withoutFailures(dataOf(scenario.text));
  const entries = new FaultPlanWriter(scenario, search).write(steps);
  const faults = entries.flat();
  const hasOperations = steps.some(({ event }) => search.cells.events.all[event]!.do === "operation");
  const text = formatYaml({
    lightcone: 2,
    title: `${scenario.title.slice(0, 180)}: counterexample`,
    ...(scenario.concept === "" ? {} : { concept: scenario.concept }),
    summary: description,
    ...Object.fromEntries(
      PRESERVED_SECTIONS.filter((name) => data[name] !== undefined).map((name) => [name, data[name]]),
    ),
    // Client k calls replica k. Clients send only the operations that are listed in `faults` below.
    ...(hasOperations
      ? {
          workload: {
            clients: scenario.replicas.length,
            thinkTime: "1s",
            target: "sticky",
            policy: { preset: "failover", retry: { maxAttempts: 1 } },
          },
        }
      : {}),
    faults: faults.map((fault, index) => ({ at: `${index + 1}ms`, ...fault })),
    run: { until: `${faults.length + 5}ms`, scheduling: "manual" },
    ...(check === undefined ? {} : { checks: [check] }),
  });
  let atUs = 0;
  return {
    text,
    steps: steps.map((step, index) => {
      atUs += 1_000 * entries[index]!.length;
      return {
        node: scenario.replicas[step.node]!,
        action: describeAction(scenario, search.cells.events.all[step.event]!, step.isCopy),
        sends: describeSends(scenario, search, step),
        atUs,
      };
    }),
  };
}

const ACTIONS = {
  sync: "completes an fsync",
  crash: "crashes",
  restart: "restarts",
  lose: "loses an incoming message",
} as const;

function describeAction({ replicas }: Scenario, event: NodeEvent, isCopy: boolean): string {
  switch (event.do) {
    case "deliver":
      return `receives ${isCopy ? "a duplicate of " : ""}${event.message.kind} from ${replicas[event.from]!}`;
    case "timer":
      return `fires its ${event.name} timer`;
    case "operation":
      return `receives a client's ${event.request.f} request`;
    default:
      return ACTIONS[event.do];
  }
}

function describeSends({ replicas }: Scenario, { cells }: Search, { sent }: PathStep): string {
  const receivers = new Map<string, string[]>();
  for (const id of sent) {
    const { message, to } = cells.events.all[id] as Extract<NodeEvent, { do: "deliver" }>;
    receivers.set(message.kind, [...(receivers.get(message.kind) ?? []), replicas[to]!]);
  }
  return Array.from(receivers, ([kind, names]) => `${kind} to ${names.join(", ")}`).join("; ");
}

type Entry = Readonly<Record<string, unknown>>;

/** A message in flight in the generated scenario. */
interface InFlightMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly message: number;
}

/**
 * Converts steps into fault plan entries. It tracks in-flight messages, because a `deliver` fault identifies a message
 * by its position on the link.
 */
class FaultPlanWriter {
  readonly #scenario: Scenario;
  readonly #search: Search;
  readonly #inFlight: InFlightMessage[] = [];

  constructor(scenario: Scenario, search: Search) {
    this.#scenario = scenario;
    this.#search = search;
    search.sentAtStart.forEach((list, node) => this.#send(node, search.cells.messagesIn(list)));
  }

  /** Returns the entries of each step. */
  write(steps: readonly PathStep[]): Entry[][] {
    return steps.map((step, index) => {
      const isDeliveredAgain = steps.slice(index + 1).some(({ event }) => event === step.event);
      const entries = this.#entriesOf(step, isDeliveredAgain);
      this.#send(step.node, step.sent);
      return entries;
    });
  }

  #entriesOf({ node, event, isCopy }: PathStep, isDeliveredAgain: boolean): Entry[] {
    const name = this.#scenario.replicas[node]!;
    const what = this.#search.cells.events.all[event]!;
    switch (what.do) {
      case "deliver":
        return [this.#deliver(name, event, isCopy || isDeliveredAgain)];
      case "timer":
        return [{ "fire-timer": name, timer: what.name, ...(what.key === 0 ? {} : { key: what.key }) }];
      case "operation":
        return this.#operate(name, node, what);
      case "lose":
        return [];
      default:
        return [{ [what.do]: name }];
    }
  }

  /**
   * Returns the `deliver` entry for the generated scenario's `faults` list, which delivers one in-flight message.
   *
   * @param isCopy - Whether the message must still be in flight afterward, for example to be delivered again. If true,
   *   the entry delivers a copy, unless an identical message is also in flight and can remain instead.
   */
  #deliver(to: string, message: number, isCopy: boolean): Entry {
    const same = this.#inFlight.filter((one) => one.message === message);
    const first = same[0]!;
    const { from, type } = first;
    const sameLinkAndType = this.#inFlight.filter(
      (one) => one.from === from && one.to === to && one.type === type,
    );
    const nth = sameLinkAndType.indexOf(first) + 1;
    const stays = isCopy && same.length === 1;
    if (!stays) this.#inFlight.splice(this.#inFlight.indexOf(first), 1);
    return { deliver: [from, to], type, ...(nth === 1 ? {} : { nth }), ...(stays ? { copy: true } : {}) };
  }

  #operate(name: string, node: number, { request }: Extract<NodeEvent, { do: "operation" }>): Entry[] {
    const { f, key, value } = request;
    const inputs = { read: key, delete: key, write: [key, value], cas: [key, ...[value].flat()] };
    const input = f in inputs ? inputs[f as keyof typeof inputs] : [key, value];
    const client = `c${node + 1}`;
    return [
      { operation: client, do: { [f]: input } },
      { deliver: [client, name], type: "Request" },
    ];
  }

  #send(node: number, messages: readonly number[]): void {
    const { replicas } = this.#scenario;
    for (const message of messages) {
      const { all } = this.#search.cells.events;
      const event = all[message] as Extract<NodeEvent, { do: "deliver" }>;
      const to = replicas[event.to]!;
      this.#inFlight.push({ from: replicas[node]!, to, type: event.message.kind, message });
    }
  }
}

/** Formats a scenario as YAML, with one line per section and one line per fault. */
function formatYaml(data: Entry): string {
  const lines = Object.entries(data).map(([name, value]) =>
    name === "faults" && (value as readonly Entry[]).length > 0
      ? `faults:\n${(value as readonly Entry[]).map((fault) => `  - ${formatFlowYaml(fault)}`).join("\n")}`
      : `${name}: ${formatFlowYaml(value)}`,
  );
  return `${lines.join("\n")}\n`;
}

/** One step on a path from the initial state. */
export interface PathStep {
  readonly node: number;
  /**
   * The ID of the event that the node handles, such as a delivery or a timer. It is an index into
   * `search.cells.events.all`.
   */
  readonly event: number;
  /** Whether this step delivers a duplicate of a message. The original then stays in flight, to be delivered later. */
  readonly isCopy: boolean;
  /** The IDs of the messages that the node sent, in order. */
  readonly sent: readonly number[];
}

/**
 * Returns the steps that lead from the initial state to `state`, given each state's predecessor in `parents`.
 *
 * With symmetry reduction, the stored states may have their nodes renamed. The steps are therefore replayed from the
 * initial state without renaming. Each step is one whose result equals the next stored state, up to node names.
 */
export function pathTo(search: Search, parents: Int32Array, state: number): PathStep[] {
  const states: number[] = [];
  for (let at = state; at > 0; at = parents[at]!) states.push(at);
  const { table } = search;
  const vector = new Int32Array(table.width);
  table.read(0, vector);
  return states.reverse().map((next) => stepTo(search, vector, next));
}

/**
 * Finds a move that leads from `vector` to the state `next`, up to symmetry. Applies the move to `vector` in place and
 * returns it as a step.
 */
function stepTo(search: Search, vector: Int32Array, next: number): PathStep {
  const { cells, replicas } = search;
  const candidate = vector.slice();
  for (let node = 0; node < replicas; node++) {
    const end = cells.endOf(vector[node]!);
    for (let move = cells.firstMove.data[vector[node]!]!; move < end; move += MOVE_WIDTH) {
      candidate.set(vector);
      if (!search.applyMove(candidate, node, move) || search.stateOf(candidate) !== next) continue;
      vector.set(candidate);
      const [, list, cost, event] = cells.moves.data.subarray(move, move + MOVE_WIDTH);
      return { node, event: event!, isCopy: cost === Cost.duplicate, sent: cells.messagesIn(list!) };
    }
  }
  throw new Error("a state is not reachable from its predecessor");
}
