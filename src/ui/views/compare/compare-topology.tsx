import { useEffect, useMemo, useState, type ReactNode } from "react";
import { compareWith, showBranch } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { RunResult } from "../common/run-result.tsx";
import { announce } from "../../shared/components/announcer.tsx";
import { CloseButton, TextButton, ToolButton } from "../../shared/components/controls.tsx";
import { TopologyView } from "../topology/topology-view.tsx";
import { TopologyHeader } from "../topology/topology-header.tsx";
import { comparedEvent, noDifference, useDifference } from "../../run/state/difference-store.ts";
import { pause, seekEvent } from "../../run/state/player.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import {
  differingNodes,
  differingOperation,
  LaneDivergence,
  type DifferingOperation,
  type LaneSide,
} from "../../../session/index.ts";
import { useComparedNames } from "./compare-panels.tsx";
import { ComparedRunProvider, syncComparedStores } from "./compared-run-provider.tsx";
import { requestComparedFrame } from "../../run/engine/pump.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { queryEngine } from "../../run/engine/connection.ts";
import { isOver } from "../../run/engine/branch-runs.ts";
import "./compare.css";

/** Shows the topology views of both runs with a common playhead, and where the runs diverge. */
export function CompareTopology({ hidesDivergence = false }): ReactNode {
  const [isHidden, setHidden] = useState(hidesDivergence);
  const [nameA, nameB] = useComparedNames();
  const hidesDetails = useIsHidden("details");
  useEffect(() => {
    const cleanups = [syncComparedStores(), followDifference(), keepRunsDistinct()];
    return () => {
      for (const stop of cleanups) stop();
    };
  }, []);
  return (
    <section className="comparing pane" aria-label="Topologies of two runs">
      <TopologyHeader>
        {hidesDetails ? null : isHidden ? (
          <TextButton onClick={() => setHidden(false)}>Show the first divergence</TextButton>
        ) : (
          <DivergenceSummary />
        )}
      </TopologyHeader>
      <div className="compare-pair">
        <RunTopology side="A" name={nameA} />
        <ComparedRunProvider>
          <RunTopology side="B" name={nameB}>
            <CompareActions />
          </RunTopology>
        </ComparedRunProvider>
      </div>
    </section>
  );
}

interface RunTopologyProps {
  readonly side: "A" | "B";
  readonly name: string;
  readonly children?: ReactNode;
}

function RunTopology({ side, name, children }: RunTopologyProps): ReactNode {
  return (
    <figure className="compare-stage stack">
      <figcaption className="actions xs">
        <RunName side={side} name={name} />
        {children}
        <p className="compare-result">
          <RunResult />
        </p>
      </figcaption>
      <TopologyView bare />
    </figure>
  );
}

/** Buttons that swap the runs and end the comparison. */
function CompareActions(): ReactNode {
  const swap = (): void => {
    const [a, b] = [runNow().info?.branch, useCompared.getState().info?.branch];
    if (a === undefined || b === undefined) return;
    compareWith(undefined);
    void showBranch(b).then(() => compareWith(a));
  };
  return (
    <span className="compare-actions">
      <ToolButton onClick={swap}>Swap</ToolButton>
      <CloseButton label="End the comparison" onClick={() => compareWith(undefined)} />
    </span>
  );
}

/** Describes the first divergence of the two runs, with a button that seeks to it. */
function DivergenceSummary(): ReactNode {
  const divergence = useDifference((state) => state.divergence);
  const isSame = useDifference((state) => state.isSame);
  const seeds = useSeeds();
  const outcome = useOtherOutcome();
  if (isSame) return <p className="compare-parting">A and B are the same run, event by event.</p>;
  if (divergence === undefined) return <p className="compare-parting">A and B are the same so far.</p>;
  const time = formatSeconds(divergence.timeUs);
  const goToDivergence = (): void => {
    pause();
    seekEvent(divergence.event);
    announce(`The runs diverge at ${time} seconds. A: ${divergence.a}. B: ${divergence.b}`);
  };
  // Runs of two different scenarios may diverge at time 0, and "They diverge at 0 s" tells the user little. In that
  // case, the summary's headline shows the first client operation whose outcome differs instead.
  const isFromStart = divergence.timeUs === 0 && seeds === undefined && outcome !== undefined;
  const divergenceText = `${seeds === undefined ? "They diverge" : `Seeds ${seeds} give different random values from the start; the runs diverge`} at ${time} s`;
  return (
    <p className="compare-parting">
      {isFromStart ? (
        <Sides label={`They differ from the start; for ${outcome.client}:`} {...outcome} />
      ) : (
        <b>{divergenceText}</b>
      )}{" "}
      <TextButton onClick={goToDivergence}>Go to the first divergence</TextButton>
      <br />
      <Sides {...divergence} />
      {outcome !== undefined && !isFromStart && (
        <>
          <br />
          <Sides label={`First differing outcome, for ${outcome.client}:`} {...outcome} />
        </>
      )}
    </p>
  );
}

/** Shows what happens in each of the two runs. */
function Sides({ label, a, b }: { label?: string; a: string; b: string }): ReactNode {
  return (
    <span>
      {label} <b>A</b> {a} · <b>B</b> {b}
    </span>
  );
}

/** Returns the first operation with a different outcome, which is how clients observe the divergence. */
function useOtherOutcome(): (DifferingOperation & { readonly client: string }) | undefined {
  const a = useRun((state) => (state.done ? state.data?.operations : undefined));
  const b = useCompared((state) => (state.done ? state.data?.operations : undefined));
  const names = useRun((state) => state.info?.nodes);
  const found = useMemo(
    () => (a === undefined || b === undefined ? undefined : differingOperation(a, b)),
    [a, b],
  );
  if (found === undefined) return undefined;
  return { ...found, client: names?.[found.node]?.name ?? "" };
}

/** Returns both seeds as text if they differ. Such runs diverge at the first random draw. */
function useSeeds(): string | undefined {
  const a = useRun((state) => state.info?.seed);
  const b = useCompared((state) => state.info?.seed);
  return a === undefined || b === undefined || a === b ? undefined : `${a} and ${b}`;
}

/**
 * Prevents a run from being compared with itself. If the user switches the main view (A) to the branch that is shown as
 * B, the two branches swap places. If the former A no longer exists, the comparison ends. Returns an unsubscribe
 * function.
 */
function keepRunsDistinct(): () => void {
  let shown = runNow().info?.branch;
  return useRun.subscribe(({ info }) => {
    const before = shown;
    shown = info?.branch;
    if (shown === before || shown !== useCompared.getState().info?.branch) return;
    compareWith(info?.branches.find(({ id }) => id === before)?.id);
  });
}

/** Shows a compared run's letter, line style and name. A uses a solid line and B a double line. */
function RunName({ side, name }: RunTopologyProps): ReactNode {
  const seed = useRun((state) => state.info?.seed);
  return (
    <span className="run-name row">
      <b>{side}</b>
      <svg width="20" height="8" aria-hidden="true">
        {side === "A" ? (
          <path className="run-a" d="M0 4h20" />
        ) : (
          <path className="run-b" d="M0 2.25h20M0 5.75h20" />
        )}
      </svg>
      {name !== `seed ${seed}` && name} <span className="quiet">seed {seed}</span>
    </span>
  );
}

/** While the two runs are still being simulated, their traces are compared with each other at this interval. */
const COMPARE_INTERVAL_MS = 120;

let pair = "";
let lanes: LaneDivergence | undefined;
let timer = 0;
let isBusy = false;

/** Keeps the difference between the two runs up to date as they grow. Returns an unsubscribe function. */
function followDifference(): () => void {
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
  const [first, second] = [a.info.branch, b.info.branch];
  const key = `${first} ${second}`;
  if (key !== pair) resetDifference(key);
  if (useDifference.getState().divergence === undefined) {
    isBusy = true;
    const firstDivergence = await queryEngine((api) => api.divergence(first, second));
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
