import { requestComparedFrame } from "../../run/engine/pump.ts";
import { divergence } from "../../run/engine/run-controller.ts";
import { comparedEvent, noDifference, useDifference } from "../../run/state/difference-store.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { differingNodes, LaneDivergence, type LaneSide } from "../../../session/index.ts";

/** Interval between comparisons of new records. */
const COMPARE_INTERVAL_MS = 120;

let pair = "";
let lanes: LaneDivergence | undefined;
let timer = 0;
let isBusy = false;

/** Keeps the difference between the two runs up to date as they grow. Returns an unsubscribe function. */
export function followDifference(): () => void {
  const unsubscribers = [useRun, useCompared].map((store) =>
    store.subscribe((now, before) => {
      if (now.frame !== before.frame) compareFrames();
      if (now.version !== before.version || now.info !== before.info) schedule(COMPARE_INTERVAL_MS);
    }),
  );
  schedule(0);
  return () => {
    for (const stop of unsubscribers) stop();
    clearTimeout(timer);
    timer = 0;
    resetDifference("");
  };
}

function schedule(afterMs: number): void {
  if (timer === 0) timer = window.setTimeout(() => void compare(), afterMs);
}

async function compare(): Promise<void> {
  timer = 0;
  if (isBusy) {
    schedule(COMPARE_INTERVAL_MS);
    return;
  }
  const [a, b] = [runNow(), useCompared.getState()];
  if (a.info === undefined || b.info === undefined) return;
  const key = `${a.info.branch} ${b.info.branch}`;
  if (key !== pair) resetDifference(key);
  if (useDifference.getState().divergence === undefined) {
    isBusy = true;
    const firstDivergence = await divergence(a.info.branch, b.info.branch);
    isBusy = false;
    if (key !== pair) return;
    useDifference.setState({
      divergence: firstDivergence,
      isSame: firstDivergence === undefined && isOver(a) && isOver(b),
    });
    if (firstDivergence !== undefined) requestComparedFrame();
  }
  compareLanes();
  compareFrames();
}

/** Resets the state for a new pair of runs. */
function resetDifference(key: string): void {
  pair = key;
  lanes = undefined;
  useDifference.setState(noDifference);
}

function compareLanes(): void {
  const { divergence } = useDifference.getState();
  const [a, b] = [sideOf(runNow()), sideOf(useCompared.getState())];
  if (divergence === undefined || a === undefined || b === undefined) return;
  lanes ??= new LaneDivergence(Math.max(a.nodes, b.nodes), divergence.event);
  if (!lanes.extend(a, b)) schedule(0);
  const { fromUs } = lanes;
  if (fromUs.join() !== useDifference.getState().lanesFromUs.join())
    useDifference.setState({ lanesFromUs: fromUs });
}

function sideOf(run: RunState): (LaneSide & { readonly nodes: number }) | undefined {
  const { data, info, computedUs } = run;
  if (data === undefined || info === undefined) return undefined;
  return { data, tags: info.tags, knownUs: isOver(run) ? Infinity : computedUs, nodes: info.nodes.length };
}

function isOver({ done, budget }: RunState): boolean {
  return done || budget !== undefined;
}

/**
 * Compares the two runs' frames (node state snapshots), but only if both are at the playhead. While the playhead moves,
 * either frame may lag behind.
 */
function compareFrames(): void {
  const [a, b] = [runNow().frame, useCompared.getState().frame];
  if (a === undefined || b === undefined) return;
  if (a.event !== playheadNow().event || b.event !== comparedEvent()) return;
  const nodes = differingNodes(a, b);
  if (nodes.join() !== useDifference.getState().nodes.join()) useDifference.setState({ nodes });
}
