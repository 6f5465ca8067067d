/** Reports a controller's pending changes to the recovery analysis. */
import type { Countdown, PendingChange, Program } from "../../runtime/index.ts";
import type { Autoscale } from "./options.ts";
import { restartBackoffUs } from "./replicas.ts";
import { PROBES, type ControllerState, type Replica, type VersionSet } from "./state.ts";

export const recovery: NonNullable<Program<ControllerState>["recovery"]> = {
  isAdaptive: () => true,
  feedback: (options) =>
    (options as ControllerState["options"]).livenessProbe === undefined ? [] : ["the liveness probes of"],
  pendingChange,
  unsettledSize,
  countdowns: (state) => [...autoscalerCountdowns(state), ...probeCountdowns(state)],
};

function unsettledSize({
  options: { autoscale, system },
  history,
  desired,
}: ControllerState): string | undefined {
  // The first recommendation is the initial size, until the stabilization window has passed.
  const [initial, ...decided] = history.recommendations;
  if (autoscale === undefined || initial?.atUs !== 0) return undefined;
  if (decided.length === 0) return `the autoscaler of "${system}" has not made its first decision`;
  const canShrink =
    desired > autoscale.minReplicas && autoscale.behavior?.scaleDown.selectPolicy !== "disabled";
  return canShrink && decided.every(({ replicas }) => replicas < desired)
    ? `the autoscaler of "${system}" recommends fewer replicas, but its stabilization window has not passed`
    : undefined;
}

function autoscalerCountdowns(state: ControllerState): Countdown[] {
  const { autoscale, system } = state.options;
  if (autoscale === undefined) return [];
  // An autoscaler with a long interval may not have seen the fault yet.
  const next = { name: `next decision of the autoscaler of "${system}"`, elapsedUs: autoscale.interval / 2 };
  return [scaleDownCountdown(state, autoscale) ?? [], next].flat();
}

function scaleDownCountdown(
  { options: { system }, history: { recommendations }, desired, readUs }: ControllerState,
  { minReplicas, behavior, interval }: Autoscale,
): Countdown | undefined {
  if (desired <= minReplicas || behavior?.scaleDown.selectPolicy === "disabled") return undefined;
  const holding = recommendations.findLastIndex(({ replicas }) => replicas >= desired);
  const lower = recommendations[holding + 1];
  // Without a reading, the autoscaler makes no decision, however long the window has passed.
  if (lower === undefined || recommendations.at(-1)!.atUs < readUs) return undefined;
  const windowUs = behavior?.scaleDown.stabilizationWindow ?? Infinity;
  return (recommendations[holding]?.atUs ?? -Infinity) <= readUs - windowUs
    ? { name: `size that it recommends for "${system}"`, elapsedUs: Infinity }
    : {
        name: `end of the stabilization window, after which "${system}" may be scaled down`,
        elapsedUs: readUs - lower.atUs + interval,
      };
}

/** Reports how long each kind of probe has been on its way to a threshold. */
function probeCountdowns({ options, replicas }: ControllerState): Countdown[] {
  return PROBES.flatMap((name, at) => {
    const probe = options[name];
    if (probe === undefined) return [];
    // A probe with a long interval may not have seen the fault yet.
    let count = name === "startupProbe" ? 0 : 0.5;
    for (const { process, streaks, passesReadiness, phase } of replicas.values()) {
      if (process !== "running" || phase === "draining") continue;
      const streak = streaks[at]!;
      count = Math.max(count, name === "readinessProbe" && !passesReadiness ? streak : -streak);
    }
    return { name: `threshold of the ${name} of "${options.system}"`, elapsedUs: count * probe.interval };
  });
}

function pendingChange(state: ControllerState): PendingChange | undefined {
  const { options, desired, version, history } = state;
  const { system, maxReplicas, restartBackoff, autoscale } = options;
  // The side that a blue/green deployment has left serves no caller.
  const isRetired = (set: VersionSet): boolean => set.isIdle && set.version !== version;
  const replicas = Array.from(state.replicas.values()).filter(
    ({ phase, set }) => phase !== "draining" && !isRetired(state.sets[set]!),
  );
  // Once the backoff has stopped growing, a restart loop is a steady state and not a pending change.
  const isLooping = ({ restarts }: Replica): boolean =>
    restarts > 2 &&
    (restartBackoff.initialBackoff === 0 ||
      restartBackoffUs(options, restarts - 1) === restartBackoff.maxBackoff);
  const changing = replicas.filter((one) => !isLooping(one));
  const settling = changing.filter((one) => !failsReadiness(one));
  const untilReady = (description: string): PendingChange => ({
    description,
    advice: "Remove the cause of the failed readiness probes",
    isBlocked: "unknown",
  });
  const recommended = history.recommendations.at(-1)?.replicas ?? desired;
  if (state.awaitsControlPlane) {
    const description = `a change to "${system}" waits for its control plane, ${options.controlPlane!.call}`;
    return state.isControlPlaneFailing
      ? { description, advice: "Restore the control plane to let it continue", isBlocked: "unknown" }
      : description;
  }
  if (state.failedStarts > 2 * desired && replicas.some(({ phase }) => phase === "starting"))
    return {
      description: `the new replicas of "${system}" keep being replaced before they are ready`,
      advice: "Give them more time with the `initialDelay` of the liveness probe",
      isBlocked: true,
    };
  if (replicas.some(({ process }) => process === "failed"))
    return `a failed replica of "${system}" has not been replaced yet`;
  if (state.sets.some((set) => set.ready > 0 && set.nodes.length < set.desired))
    return {
      description: `"${system}" has no free reserved node for its missing replicas`,
      advice: "Raise maxReplicas to reserve more nodes",
      isBlocked: false,
    };
  if (settling.some(({ phase }) => phase === "restarting")) return `a replica of "${system}" is restarting`;
  if (state.trial.isInconclusive)
    return `the canary of "${system}" is stuck, because its analysis lacks data`;
  const isShadowing = state.strategy.shadow !== undefined && state.trial.share > 0;
  // After a blue/green or canary deployment has switched the traffic, only the removal of idle replicas remains.
  const hasSwitched = state.sets.every((set) =>
    set.version === version ? !set.isStandby && set.ready >= desired : set.isStandby || set.desired === 0,
  );
  if (state.isRollingOut && !state.isPaused && !isShadowing && !hasSwitched && !replicas.some(isLooping)) {
    const isWaiting = replicas.some((one) => one.process === "running" && !one.passesReadiness);
    const description = `the rollout of ${version} to "${system}" ${isWaiting ? "waits for a replica to pass its readiness probe" : "is in progress"}`;
    // The steps of a canary end at set times, whatever its replicas do.
    return state.trial.endUs === undefined && replicas.some(failsReadiness)
      ? untilReady(description)
      : description;
  }
  if (
    settling.some(({ phase, process, isGateOpen }) =>
      phase === "starting" ? isGateOpen : process === "booting",
    )
  )
    return `a replica of "${system}" is starting`;
  const canGrow =
    autoscale !== undefined && autoscale.behavior?.scaleUp.selectPolicy !== "disabled" && desired > 0;
  if (canGrow && desired < Math.min(maxReplicas, Math.max(recommended, autoscale.minReplicas)))
    return `the autoscaler of "${system}" recommends more replicas`;
  if (state.unpublished.length > 0)
    return `a change to the ready replicas of "${system}" has not reached its callers yet`;
  if (changing.some((one) => one.phase !== "unready" && failsReadiness(one)))
    return untilReady(`a replica of "${system}" has started, but fails its readiness probe`);
  return undefined;
}

function failsReadiness({ process, passesReadiness, streaks }: Replica): boolean {
  return process === "running" && !passesReadiness && streaks[PROBES.indexOf("readinessProbe")]! < 0;
}
