import { useEffect, useState, type ReactNode } from "react";
import type { ConceptText, FigureVariant } from "virtual:concepts";
import { createStore, useStore, type StoreApi } from "zustand";
import { applyProgress, isOver, newRun, toBranchSnapshot } from "../../run/engine/branch-runs.ts";
import { startEngine, type Engine } from "../../run/engine/engine.ts";
import { startOfRun, usePlayhead, type Playhead } from "../../run/state/playhead-store.ts";
import { emptyRun, useRun, type RunState } from "../../run/state/run-store.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { KeyFigure } from "../../views/charts/key-figure.tsx";

/** Wall time between progress reports. */
const ADVANCE_MS = 100;

interface Props extends Pick<ConceptText, "variants"> {
  /** The caption. */
  readonly children: ReactNode;
}

/** Shows the key figure of the run without the pattern, or of the run with it. */
export function ConceptFigure({ variants, children }: Props): ReactNode {
  const [shown, setShown] = useState(variants[0]);
  return (
    <figure className="concept-figure">
      <header>
        <fieldset className="concept-switch" aria-label="Run to show">
          {variants.map((one) => (
            <button key={one.label} type="button" aria-pressed={one === shown} onClick={() => setShown(one)}>
              {one.label}
            </button>
          ))}
        </fieldset>
        <a href={runHash({ name: shown.name, set: shown.set })}>
          Open this run<span aria-hidden="true"> ›</span>
        </a>
      </header>
      <p className="concept-result" aria-live="polite">
        {shown.result}
      </p>
      <div className="concept-drawing">
        {variants.map((one) => (
          <VariantFigure key={one.label} variant={one} isShown={one === shown} />
        ))}
      </div>
      <figcaption>{children}</figcaption>
    </figure>
  );
}

/** Computes its run even while hidden, so that the switch responds immediately. */
function VariantFigure(props: { readonly variant: FigureVariant; readonly isShown: boolean }): ReactNode {
  const { variant, isShown } = props;
  const [run] = useState(() => createStore<RunState>(() => emptyRun));
  const [playhead] = useState(() => createStore<Playhead>(() => startOfRun));
  const [error, setError] = useState<string>();
  const progress = useStore(run, ({ computedUs, info }) => computedUs / (info?.untilUs ?? 1));
  const isReady = useStore(run, ({ report }) => report !== undefined);
  useEffect(() => {
    if (error !== undefined) return undefined;
    const engine = startEngine(setError);
    void compute(engine, variant, run, playhead)
      .catch((cause: unknown) => setError(cause instanceof Error ? cause.message : String(cause)))
      .finally(() => engine.stop());
    return () => engine.stop();
  }, [variant, run, playhead, error]);
  if (!isShown) return null;
  if (error !== undefined)
    return (
      <div className="concept-status" role="alert">
        The run could not be computed: {error}
        <button type="button" className="outline" onClick={() => setError(undefined)}>
          Try again
        </button>
      </div>
    );
  if (!isReady)
    return (
      <label className="concept-status">
        Simulating…
        <progress value={progress} />
      </label>
    );
  return (
    <useRun.Side value={run}>
      <usePlayhead.Side value={playhead}>
        <KeyFigure />
      </usePlayhead.Side>
    </useRun.Side>
  );
}

/** Runs a variant to its end, and moves the playhead there. Returns early if the engine is stopped. */
async function compute(
  engine: Engine,
  { name, set }: FigureVariant,
  store: StoreApi<RunState>,
  playhead: StoreApi<Playhead>,
): Promise<void> {
  const file = await scenarioFile(name);
  if (file === undefined) throw new Error(`there is no scenario "${name}"`);
  const source = set.length === 0 ? file : { ...file, set };
  const opened = await engine.send((api) => api.open(source));
  if (opened === undefined) return;
  if (!opened.ok) throw new Error(opened.error[0]?.problem);
  const info = opened.value;
  let run = newRun(info);
  while (!isOver(run)) {
    const progress = await engine.send((api) => api.advance(ADVANCE_MS));
    if (progress === undefined) return;
    run = applyProgress(run, progress);
    store.setState({ phase: "ready", source, info, opened: info, ...toBranchSnapshot(run) });
  }
  const { samples, columns } = run.data;
  const rows = samples && (await engine.send((api) => api.samples(0)));
  if (rows !== undefined) samples?.append(rows);
  const event = columns.length - 1;
  playhead.setState({ timeUs: run.computedUs, seenUs: run.computedUs, event, seenEvent: event });
  store.setState({ report: await engine.send((api) => api.evaluate()), version: 1 });
}
