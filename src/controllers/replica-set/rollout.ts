/**
 * Divides the desired replicas among versions. Rolling updates and proportional scaling follow the Kubernetes Deployment
 * controller, as measured on version 1.34. Draining replicas are excluded from all replica counts.
 */
import { sum } from "../../base/index.ts";
import { CANARY_SCALE_DOWN_DELAY_US, type Amount, type Strategy } from "./actions.ts";
import { beginStep, stepShareOf } from "./canary.ts";
import { resize } from "./replicas.ts";
import {
  createSet,
  createTrial,
  DEFAULT_STRATEGY,
  explain,
  type Controller,
  type ControllerState,
  type VersionSet,
} from "./state.ts";
import { refillWarmPool } from "./warm-pool.ts";

/** Starts to replace all replicas with those of a version. */
export function deploy({ state, ctx }: Controller, version: string, strategy: Strategy): void {
  const { sets, trial } = state;
  // A rolling update that is interrupted leaves several versions serving. The one that it was rolling out is stable.
  const stable = [sets.findIndex((set) => set.version === state.version), trial.stable].find(
    (index) => index >= 0 && isServing(sets[index]!),
  );
  state.hasMembersChanged ||= trial.share > 0;
  state.trial = createTrial(stable ?? sets.findLastIndex(isServing), state.strategy.rolling ?? trial.rolling);
  state.version = version;
  state.strategy = Object.keys(strategy).length === 0 ? DEFAULT_STRATEGY : strategy;
  state.isRollingOut = true;
  ctx.setTimer("reconcile", 0);
}

export function isServing({ isStandby, desired }: VersionSet): boolean {
  return !isStandby && desired > 0;
}

/** Sets the timers of a rollout again after the controller has restarted. An interrupted canary step begins again. */
export function resumeRollout(controller: Controller): void {
  const { state, ctx } = controller;
  for (const set of state.sets) if (set.keptUntilUs > ctx.monotonicTime()) scheduleScaleDown(controller, set);
  if (state.trial.endUs === undefined) return;
  state.trial.endUs = undefined;
  beginStep(controller, newestSet(state));
}

function scheduleScaleDown({ state, ctx }: Controller, set: VersionSet): void {
  ctx.setTimer("reconcile", set.keptUntilUs - ctx.monotonicTime(), 1 + state.sets.indexOf(set));
}

/** Aborts a canary deployment, and returns all traffic to the stable version. An interrupted rolling update resumes. */
export function abort({ state: { sets, trial, options }, ctx }: Controller): void {
  const stable = sets[trial.stable];
  if (stable === undefined) return;
  // Inject the rollback as an action, so that it appears in the timeline and the recovery analysis sees the
  // deployment end.
  const nodes = [ctx.nameOf(ctx.self)];
  const strategy = { rolling: trial.rolling };
  ctx.control.inject({ do: "deploy", nodes, system: options.system, version: stable.version, strategy });
}

/** Changes the desired number of replicas. A deployment at the same instant is handled as part of the same change. */
export function scale({ state, ctx }: Controller, desired: number): void {
  state.desired = desired;
  ctx.annotate("desired-replicas", state.options.system, desired);
  ctx.setTimer("reconcile", 0);
}

/**
 * Sizes the sets for the desired number of replicas, without advancing the rollout. Kubernetes also does this while a
 * rolling update is paused. That adds the unused surge, or removes the old replicas if all new ones are ready.
 */
function distribute(controller: Controller): void {
  const { state } = controller;
  const { desired, distributed: before, isPaused, strategy } = state;
  state.distributed = desired;
  const active = state.sets.filter(isServing);
  const newest = state.sets.find(({ version }) => version === state.version);
  if (active.length <= 1) {
    // A paused deployment must not grow a version that is still on trial, or that waits for the old replicas to stop.
    const isWaiting = strategy.recreate !== undefined && state.replicas.size > (newest?.nodes.length ?? 0);
    const isHeld = newest?.isStandby === true || (isWaiting && state.isRollingOut);
    const resumed = isHeld ? state.sets[state.trial.stable] : newest;
    if (active.length === 1 || isPaused)
      resize(controller, active[0] ?? resumed ?? state.sets.at(-1)!, desired);
  } else if (before !== desired) scaleProportionally(controller, active, before);
  else if (newest?.isStandby === false && newest.desired === desired && newest.ready === desired)
    for (const set of active) resize(controller, set, set === newest ? desired : 0);
  else if (strategy.rolling !== undefined) scaleProportionally(controller, active, before);
}

function scaleProportionally(controller: Controller, active: readonly VersionSet[], before: number): void {
  const { desired, strategy } = controller.state;
  const allowed = desired === 0 ? 0 : desired + limitsOf(strategy, desired).surge;
  const allowedBefore = before + limitsOf(strategy, before).surge;
  let left = allowed - totalOf(active, "desired");
  // Among sets of equal size, the newer one grows first, and the older one shrinks first.
  const ordered = (left > 0 ? active.toReversed() : active).toSorted((a, b) => b.desired - a.desired);
  const limit = left > 0 ? Math.min : Math.max;
  const sizes = ordered.map(({ desired: size }) => {
    const change = left === 0 ? 0 : limit(left, Math.round((size * allowed) / allowedBefore) - size);
    left -= change;
    return size + change;
  });
  sizes[0] = Math.max(0, sizes[0]! + left);
  ordered.forEach((set, index) => resize(controller, set, sizes[index]!));
}

/** Advances the rollout as far as its strategy allows, and creates any replicas that were waiting for a node. */
export function reconcile(controller: Controller): void {
  const { state } = controller;
  if (state.distributed !== state.desired) distribute(controller);
  if (state.isPaused) distribute(controller);
  else {
    const before = state.sets.map(({ desired }) => desired);
    advance(controller, newestSet(state));
    if (state.isRollingOut) explainProgress(controller, before);
  }
  for (const set of state.sets) {
    resize(controller, set, set.desired);
    noteStandby(controller, set);
  }
  refillWarmPool(controller);
}

function noteStandby({ state, ctx }: Controller, set: VersionSet): void {
  const isCanary = state.strategy.canary !== undefined && set.version === state.version;
  const isIdle = set.isStandby && set.desired > 0 && !isCanary;
  if (isIdle !== set.isIdle) ctx.annotate("standby", set.version, Number(isIdle));
  set.isIdle = isIdle;
}

function newestSet(state: ControllerState): VersionSet {
  const { sets, version } = state;
  if (!sets.some((set) => set.version === version)) sets.push(createSet(version, state.options));
  return sets.find((set) => set.version === version)!;
}

function advance(controller: Controller, newest: VersionSet): void {
  const { state } = controller;
  const { recreate, blueGreen, canary, shadow } = state.strategy;
  const old = state.sets.filter((set) => set !== newest);
  if ((blueGreen ?? canary ?? shadow) !== undefined) {
    switchWhenReady(controller, newest, old, blueGreen?.scaleDownDelay ?? CANARY_SCALE_DOWN_DELAY_US);
    return;
  }
  for (const set of state.sets.filter(({ isStandby }) => isStandby)) {
    if (set !== newest) resize(controller, set, 0);
    setStandby(state, set, false);
  }
  if (recreate === undefined) {
    while (roll(controller, newest, old));
    return;
  }
  for (const set of old) resize(controller, set, 0);
  if (state.replicas.size === newest.nodes.length || newest.desired > 0)
    resize(controller, newest, state.desired);
}

/** Takes one step of a rolling update. Returns whether it changed anything. */
function roll(controller: Controller, newest: VersionSet, old: readonly VersionSet[]): boolean {
  const { sets, desired, strategy } = controller.state;
  const { surge, unavailable } = limitsOf(strategy, desired);
  const total = totalOf(sets, "desired");
  const size = Math.min(desired, newest.desired + Math.max(0, desired + surge - total));
  if (size !== newest.desired) {
    resize(controller, newest, size);
    return true;
  }
  const minReady = desired - unavailable;
  const allowance = total - minReady - (newest.desired - newest.ready);
  if (allowance <= 0) return false;
  shrink(controller, old, allowance, (set) => set.desired - set.ready);
  shrink(controller, old, totalOf(sets, "ready") - minReady, (set) => set.desired);
  return totalOf(sets, "desired") < total;
}

/** Removes up to `count` replicas, from the oldest set first. */
function shrink(
  controller: Controller,
  sets: readonly VersionSet[],
  count: number,
  removableOf: (set: VersionSet) => number,
): void {
  let left = count;
  for (const set of sets) {
    const removed = Math.min(left, removableOf(set));
    if (removed <= 0) continue;
    resize(controller, set, set.desired - removed);
    left -= removed;
  }
}

function switchWhenReady(
  controller: Controller,
  newest: VersionSet,
  old: readonly VersionSet[],
  delayUs: number,
): void {
  const { state, ctx } = controller;
  const nowUs = ctx.monotonicTime();
  const serving = old.filter(isServing);
  const stable = state.sets[state.trial.stable];
  // Scaling to zero and back must not promote a canary or a shadow.
  if (serving.length === 0 && stable !== undefined && stepShareOf(state) !== undefined) {
    resize(controller, stable, state.desired);
    serving.push(stable);
  }
  if (serving.length === 0 || newest.desired === 0) setStandby(state, newest, serving.length > 0);
  const share = newest.isStandby ? stepShareOf(state) : undefined;
  // Subtract a tolerance for floating-point error: 100 * 0.07 is slightly above 7, and would round up to 8.
  resize(controller, newest, Math.max(0, Math.ceil(state.desired * (share ?? 1) - 1e-9)));
  if (share !== undefined) {
    if (newest.ready === newest.desired) beginStep(controller, newest);
  } else if (serving.length > 0 && newest.ready === state.desired) {
    state.trial.share = 0;
    explain(
      controller,
      `switches the traffic to ${newest.version}: all ${newest.ready} of its replicas are ready`,
    );
    setStandby(state, newest, false);
    newest.keptUntilUs = 0;
    for (const set of serving) {
      setStandby(state, set, true);
      set.keptUntilUs = nowUs + delayUs;
      scheduleScaleDown(controller, set);
    }
  }
  for (const set of old) if (set.isStandby && set.keptUntilUs <= nowUs) resize(controller, set, 0);
}

function setStandby(state: ControllerState, set: VersionSet, isStandby: boolean): void {
  if (set.isStandby === isStandby) return;
  set.isStandby = isStandby;
  state.hasMembersChanged = true;
  for (const node of set.nodes) state.changedNodes.add(node);
}

function explainProgress(controller: Controller, before: readonly number[]): void {
  const { state } = controller;
  const { sets, version, desired } = state;
  const changes = sets.flatMap((set, index) =>
    set.desired === (before[index] ?? 0) ? [] : `${set.version} from ${before[index] ?? 0} to ${set.desired}`,
  );
  const ready = totalOf(sets, "ready");
  if (changes.length > 0)
    explain(
      controller,
      `scales ${changes.join(" and ")}, which leaves ${ready} of ${desired} desired replicas ready`,
    );
  const newest = newestSet(state);
  if (totalOf(sets, "desired") > desired || newest.ready < desired || newest.isStandby) return;
  state.isRollingOut = false;
  explain(controller, `completes the rollout of ${version}`);
}

function limitsOf({ rolling }: Strategy, desired: number): { surge: number; unavailable: number } {
  if (rolling === undefined) return { surge: 0, unavailable: 0 };
  const countOf = ({ value, isPercent }: Amount): number => (isPercent ? (value * desired) / 100 : value);
  const [surge, unavailable] = [
    Math.ceil(countOf(rolling.maxSurge)),
    Math.floor(countOf(rolling.maxUnavailable)),
  ];
  return { surge, unavailable: Math.min(desired, surge + unavailable === 0 ? 1 : unavailable) };
}

export function totalOf(sets: readonly VersionSet[], field: "desired" | "ready"): number {
  return sum(sets.map((set) => set[field]));
}
