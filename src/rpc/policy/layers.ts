import { createFifo, enqueue, type Fifo } from "../../base/index.ts";
import type { Saturation } from "../../runtime/index.ts";
import { recordArrival } from "../saturation.ts";
import {
  askBreaker,
  createBreaker,
  failureShare,
  isDue,
  returnTicket,
  tellBreaker,
  type Breaker,
  type BreakerPolicy,
} from "./breaker.ts";
import type { Budget } from "./budget.ts";
import type { CallPolicy, Gate } from "./call-policy.ts";
import { createLimit, passLimit, type Limit } from "./limit.ts";
import type { Failure } from "./retry.ts";
import { passThrottle } from "./throttle.ts";
import { createTimeSlots, type TimeSlots } from "./time-slots.ts";
import type { Trigger } from "./untriggered-layers.ts";

/** The state of a policy: what all calls of a caller share. Plain data. */
export interface Layers {
  readonly counts: LayerCounts;
  /** The settings that may have acted. */
  readonly triggered: Partial<Record<Trigger, boolean>>;
  readonly budget: Budget;
  readonly breaker: Breaker | undefined;
  /** The same breaker without `countsRefused`, which shows whether that setting changes a decision. */
  readonly control: { readonly breaker: Breaker; readonly policy: BreakerPolicy } | undefined;
  readonly limit: Limit | undefined;
  readonly throttle: TimeSlots | undefined;
  /** In the room, and in its queue. */
  inside: number;
  waiting: number;
  /** The state of the bulkhead. Its rejections are in `counts`. */
  readonly saturation: Saturation;
  /** Those that waited once; some have left since. */
  readonly queue: Fifo<Waiter>;
}

export interface LayerCounts {
  /** Requests sent. */
  attempts: number;
  /** Retries scheduled and hedges started. A layer or the deadline may still prevent their requests. */
  retries: number;
  hedges: number;
  timeouts: number;
  /** Refused by a layer, so that no request was sent. */
  breaker: number;
  limit: number;
  room: number;
  throttle: number;
  /** Retries that the budget did not pay for. */
  budget: number;
}

/** A call that waits for room, by the place and id of its session. */
interface Waiter {
  readonly place: number;
  readonly id: number;
  readonly queuedUs: number;
}

/** What a call, or one attempt of it, holds of the layers that it passed. */
export interface Pass {
  /** The breaker's; 0 without. */
  ticket: number;
  standing: "outside" | "waits" | "inside";
}

export function createLayers(policy: CallPolicy, nowUs: number): Layers {
  const { budget, breaker, limit, throttle } = policy;
  return {
    counts: {
      attempts: 0,
      retries: 0,
      hedges: 0,
      timeouts: 0,
      breaker: 0,
      limit: 0,
      room: 0,
      throttle: 0,
      budget: 0,
    },
    triggered: {},
    budget: { tokens: budget?.tokens ?? 0 },
    breaker: breaker && createBreaker(breaker, nowUs),
    control: breaker?.countsRefused
      ? { breaker: createBreaker(breaker, nowUs), policy: { ...breaker, countsRefused: false } }
      : undefined,
    limit: limit && createLimit(limit, nowUs),
    throttle: throttle && createTimeSlots(throttle, nowUs),
    inside: 0,
    waiting: 0,
    saturation: { requests: 0, heldBack: 0 },
    queue: createFifo(),
  };
}

/** Takes a pass through gates from the `from`-th on. Gives the one that refuses, "waits", or undefined when it is through. `place` and `id` are its call's, 0 ≤ random < 1. */
export function enter(
  layers: Layers,
  policy: CallPolicy,
  gates: readonly Gate[],
  from: number,
  pass: Pass,
  place: number,
  id: number,
  random: number,
  nowUs: number,
): Gate | "waits" | undefined {
  for (let at = from; at < gates.length; at++) {
    const gate = gates[at]!;
    if (gate === "room") {
      recordArrival(layers.saturation, layers.waiting < policy.room!.queue ? layers.waiting : 0);
      if (layers.inside < policy.room!.calls) {
        layers.inside++;
        pass.standing = "inside";
        continue;
      }
      if (layers.waiting < policy.room!.queue) {
        layers.waiting++;
        layers.triggered.room = true;
        pass.standing = "waits";
        enqueue(layers.queue, { place, id, queuedUs: nowUs });
        return "waits";
      }
    } else if (gate === "breaker") {
      observeOpenDuration(layers, policy.breaker!, nowUs);
      pass.ticket = askBreaker(layers.breaker!, policy.breaker!, nowUs);
      observeTrials(layers, policy.breaker!);
      const { control, triggered } = layers;
      if (control !== undefined)
        triggered["breaker.countsRefused"] ||=
          askBreaker(control.breaker, control.policy, nowUs) !== pass.ticket;
      if (pass.ticket !== 0) continue;
    } else if (gate === "limit") {
      if (passLimit(layers.limit!, policy.limit!, nowUs)) continue;
    } else if (passThrottle(layers.throttle!, policy.throttle!, random, nowUs)) continue;
    layers.counts[gate]++;
    return gate;
  }
  return undefined;
}

/** Gives back what a pass holds, and tells the breaker how it went; `unused`: the caller itself gave it up. */
export function leave(
  layers: Layers,
  policy: CallPolicy,
  pass: Pass,
  result: "ok" | "unused" | Failure,
  nowUs: number,
): void {
  if (pass.ticket !== 0) {
    const isOwn = result === "room" || result === "limit" || result === "throttle" || result === "breaker";
    if (isOwn) layers.triggered["breaker.countsFull"] = true;
    if (result === "unused" || (isOwn && !policy.breaker!.countsFull)) {
      returnTicket(layers.breaker!, pass.ticket);
      if (layers.control !== undefined) returnTicket(layers.control.breaker, pass.ticket);
    } else reportResult(layers, policy.breaker!, pass.ticket, result === "ok", nowUs);
    pass.ticket = 0;
  }
  if (pass.standing === "inside") layers.inside--;
  else if (pass.standing === "waits") layers.waiting--;
  pass.standing = "outside";
}

/** Reports the result of a call to the breaker, and records which of its settings had a say. */
function reportResult(
  layers: Layers,
  policy: BreakerPolicy,
  ticket: number,
  isGood: boolean,
  nowUs: number,
): void {
  const { triggered, control } = layers;
  const breaker = layers.breaker!;
  const { state, era } = breaker;
  const mayLeaveOpen = state === "open" && isDue(breaker, policy, nowUs);
  if (mayLeaveOpen) triggered["breaker.whenAsked"] = true;
  const keepsFailure = !isGood && (policy.since === "failure" || policy.keeps === "all");
  if (ticket !== era && (state !== "open" || mayLeaveOpen || keepsFailure)) triggered["breaker.late"] = true;
  // With any number of slots, no result leaves a window of time before its full length has passed.
  const slides =
    policy.of === "calls"
      ? breaker.last.length === policy.size
      : nowUs - breaker.slots.bornUs >= Math.floor(policy.slots * policy.slotUs);
  if (slides) triggered["breaker.slots"] = triggered["breaker.movedBy"] = true;
  // `of` also decides whether a number of failures must be consecutive, and whether `countsRefused` applies.
  if (slides || !policy.isShare || policy.countsRefused) triggered["breaker.of"] = true;
  observeOpenDuration(layers, policy, nowUs);
  // If every call fails, every percentage opens the breaker at the same call.
  triggered["breaker.opens"] ||= isGood || !policy.isShare || policy.countsRefused;
  tellBreaker(breaker, policy, ticket, isGood, nowUs);
  if (control !== undefined) tellBreaker(control.breaker, control.policy, ticket, isGood, nowUs);
  triggered["breaker.atLeast"] ||= breaker.hadFewCalls;
  if (breaker.era === era) return;
  observeTrials(layers, policy);
  if (breaker.state === "open") {
    triggered["breaker.atSuccess"] ||= isGood;
    // With `triesFail`, the window is already empty.
    triggered["breaker.reached"] ||= policy.triesFail > 0 || failureShare(breaker, policy) === policy.opens;
  } else if (breaker.state === "closed") {
    triggered["breaker.keeps"] = true;
    triggered["breaker.goodCloses"] ||= state === "open";
  }
}

function observeOpenDuration(
  { breaker, triggered }: Layers,
  { openForUs }: BreakerPolicy,
  nowUs: number,
): void {
  if (breaker!.state !== "open") return;
  triggered["breaker.since"] ||=
    isDue(breaker!, { openForUs, since: "opening" }, nowUs) !==
    isDue(breaker!, { openForUs, since: "failure" }, nowUs);
}

function observeTrials({ breaker, triggered }: Layers, { tries, triesFail, inherited }: BreakerPolicy): void {
  // The first era is closed, and the second is open.
  if (breaker!.era <= 2) return;
  triggered["breaker.triesFail"] = true;
  // Without `triesFail` the first result decides, so further trial calls must overlap with it.
  triggered["breaker.tries"] ||= tries <= 1 || inherited.tries === 0 || triesFail > 0 || breaker!.tried > 1;
}
