/** The steps of a canary or shadow deployment. A canary follows Argo Rollouts with traffic routing. */
import { formatPercent } from "../../base/index.ts";
import type { TrafficSplit } from "../../runtime/index.ts";
import { createObserver, observeCondition, type Observation } from "../observer.ts";
import { explain, type Controller, type ControllerState, type VersionSet } from "./state.ts";

/** Returns the current step's share of the traffic. Undefined after the last step, and for other strategies. */
export function stepShareOf({ strategy: { canary, shadow }, trial }: ControllerState): number | undefined {
  return shadow?.share ?? canary?.steps[trial.step];
}

/** Sends the current step's share of the traffic to the new version. The step's replicas must be ready. */
export function beginStep(controller: Controller, { version, ready }: VersionSet): void {
  const { state, ctx } = controller;
  const { trial, strategy, options } = state;
  const { canary } = strategy;
  if (trial.endUs !== undefined) return;
  trial.share = stepShareOf(state)!;
  trial.endUs = ctx.monotonicTime() + (canary?.pause ?? Infinity);
  state.hasMembersChanged = true;
  const verb = canary === undefined ? "mirrors" : "sends";
  explain(
    controller,
    `${verb} ${formatPercent(trial.share, 2)} of the traffic to ${version}: ${ready} of its replicas are ready`,
  );
  if (canary === undefined) return;
  if (canary.rollbackIf !== undefined)
    trial.observer = createObserver(options.conditions![canary.rollbackIf]!, Infinity, ctx);
  ctx.setTimer("analysis", Math.min(canary.pause, canary.interval ?? Infinity));
}

/** Evaluates `rollbackIf` over the current step so far, and ends the step if it is due. Returns whether to roll back. */
export function analyze(controller: Controller): boolean {
  const { state, ctx } = controller;
  const { trial, version, strategy } = state;
  const { canary } = strategy;
  if (canary === undefined || trial.endUs === undefined) return false;
  const { holds, inputs } = evaluateStep(controller);
  if (holds === true) {
    explain(controller, `rolls back ${version}: ${inputs}`);
    return true;
  }
  const leftUs = trial.endUs - ctx.monotonicTime();
  if (leftUs > 0 || holds === undefined || state.isPaused) {
    if (leftUs <= 0) repeatStep(controller, holds === undefined ? inputs : undefined);
    ctx.setTimer("analysis", Math.min(trial.endUs - ctx.monotonicTime(), canary.interval ?? Infinity));
    return false;
  }
  if (inputs !== "") explain(controller, `passes the analysis of ${version}: ${inputs}`);
  Object.assign(trial, {
    step: trial.step + 1,
    endUs: undefined,
    observer: undefined,
    isInconclusive: false,
  });
  ctx.setTimer("reconcile", 0);
  return false;
}

/** A step can fail on a part of its requests, but passes only on all of them. */
function evaluateStep({ state: { trial }, ctx }: Controller): Omit<Observation, "isPartial"> {
  if (trial.observer === undefined) return { holds: false, inputs: "" };
  const { holds, inputs, isPartial } = observeCondition(
    trial.observer,
    ctx,
    ctx.monotonicTime() >= trial.endUs!,
  );
  return isPartial && holds !== true
    ? { holds: undefined, inputs: `${inputs}, but some nodes were unreachable` }
    : { holds, inputs };
}

/** Repeats a paused or inconclusive step with new readings. `inputs` is set if the analysis was inconclusive. */
function repeatStep(controller: Controller, inputs: string | undefined): void {
  const { state, ctx } = controller;
  const { trial, version, strategy } = state;
  if (inputs !== undefined && !trial.isInconclusive)
    explain(
      controller,
      `keeps ${version} at its current step, because the analysis is inconclusive: ${inputs}`,
    );
  trial.isInconclusive = inputs !== undefined;
  trial.endUs = ctx.monotonicTime() + strategy.canary!.pause;
  trial.observer &&= createObserver(trial.observer.condition, Infinity, ctx);
}

/** Returns the traffic split for the canary or shadow version, or undefined if that version gets no traffic. */
export function splitOf({
  sets,
  version,
  trial,
  strategy,
  replicas,
}: ControllerState): TrafficSplit | undefined {
  if (trial.share === 0) return undefined;
  const set = sets.find((one) => one.version === version && one.isStandby);
  const nodes = (set?.nodes ?? [])
    .filter((node) => replicas.get(node)!.phase === "ready")
    .sort((a, b) => a - b);
  if (nodes.length === 0) return undefined;
  return { nodes, share: trial.share, isMirror: strategy.shadow !== undefined };
}
