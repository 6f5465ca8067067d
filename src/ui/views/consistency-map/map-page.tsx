import { useEffect, useMemo, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import { commitPrediction, isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { callsMultipleSystems } from "../../run/data/groups.ts";
import { useCompared, useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import {
  findMapModel,
  findNamedModel,
  mapLevelsOf,
  lowercaseTitle,
  type Family,
} from "../../../checkers/index.ts";
import { modelNameForUrl } from "./model-url.ts";
import { cancelConsistencyCheck, checkRunConsistency, useLevels } from "./check-run.ts";
import type { RunLevels } from "./levels-store.ts";
import {
  computeModelStates,
  defaultModelId,
  hiddenModels,
  MODEL_STATUS_LABELS,
  type ModelStates,
  type Status,
} from "./model-states.ts";
import { MapDrawing } from "./map-drawing.tsx";
import { MapList } from "./map-list.tsx";
import { ModelPanel } from "./model-panel.tsx";
import { chooseModel, closeMap } from "./open-map.ts";
import { StatusShape } from "./status-mark.tsx";
import { useWindowEvent } from "../../shared/browser/use-window-event.ts";
import "./map.css";

/** Shows the hierarchy of consistency models, colored by the current run's verdicts. */
export function MapPage(): ReactNode {
  const isPhone = useIsPhone();
  const levels = useLevels();
  const withheld = useLesson(isWithheld);
  const convergence = useRun((state) => state.report?.checks.find(({ name }) => name === "convergence"));
  const states = useMemo(
    () => (withheld ? hiddenModels : computeModelStates(levels, convergence)),
    [levels, withheld, convergence],
  );
  const front = useRun((state) => state.info?.historyFront);
  const requestedName = useView((state) => state.models) ?? "";
  const family = levels?.family;
  const named = findNamedModel(requestedName, family);
  const model = named ?? findMapModel(defaultModelId(states))!;
  useUnknownName(named === undefined ? requestedName : "");
  useWindowEvent("keydown", (event) => {
    if (event.key === "Escape" && !event.defaultPrevented) closeMap();
  });
  useEffect(() => {
    const compared = useCompared.getState().info;
    // Close the map when a comparison starts, since comparisons appear on the run page.
    return useCompared.subscribe(({ info }) => {
      if (info !== undefined && info !== compared) closeMap();
    });
  }, []);
  const onChoose = (id: string): void => chooseModel(modelNameForUrl(id, family));
  const mapProps = { states, chosen: model.id, onChoose };
  return (
    <main className="map-page">
      <div className="map-main stack">
        <div className="map-head row">
          <h2>Consistency models that this run satisfies</h2>
          <OutlineButton onClick={closeMap}>Back to the run</OutlineButton>
        </div>
        <p className="read second">
          Stronger models are above weaker ones. Violations propagate up, and guarantees propagate down.
        </p>
        {front !== undefined && (
          <p className="read second">
            <strong>The map checks what the clients observed, not what the store did.</strong> They reach the
            store through “{front}”. A service can retry a write, and a queue reports success before the store
            applies it, even for a compare-and-set that then fails.
          </p>
        )}
        {withheld ? <Withheld /> : <Progress levels={levels} />}
        {isPhone ? <MapList {...mapProps} hasPanel /> : <MapDrawing {...mapProps} />}
        <Legend states={states} family={family} />
      </div>
      {!isPhone && (
        <aside className="map-side" aria-label="The chosen model">
          <ModelPanel model={model} states={states} onChoose={onChoose} />
        </aside>
      )}
    </main>
  );
}

/** Notifies the user that the URL names an unknown model. Does nothing if `name` is empty. */
function useUnknownName(name: string): void {
  useEffect(() => {
    if (name === "") return;
    const subject = "models";
    notify({
      subject,
      text: `There is no consistency model "${name}": the most informative model is shown instead.`,
    });
    return () => dismiss(subject);
  }, [name]);
}

function Withheld(): ReactNode {
  return (
    <p className="map-progress">
      Verdicts are shown once you have made your prediction.{" "}
      <TextButton onClick={() => commitPrediction("skipped", "")}>Show them now</TextButton>
    </p>
  );
}

/**
 * Shows the progress of the checks and how much of the run they cover. Always one line high, to avoid layout shifts.
 */
function Progress({ levels }: { readonly levels: RunLevels | undefined }): ReactNode {
  const hasClients = useRun((state) => state.info?.historyModel !== undefined);
  const hasMultipleSystems = useRun(({ info }) => callsMultipleSystems(info?.nodes ?? []));
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  const version = useRun((state) => state.version);
  const entries = useRun((state) => state.data?.history.length ?? 0);
  const isComplete = isOver && version >= 0 && levels?.entries === entries;
  const partialNote = isComplete ? "" : " so far: the run is still being computed";
  if (!hasClients && hasMultipleSystems)
    return (
      <p className="map-progress">
        A model applies to one system, but the clients of this run call several. Each is checked separately
        under Verdicts.
      </p>
    );
  if (!hasClients)
    return (
      <p className="map-progress">
        Not applicable: these models describe stored registers and transactions, and this run has neither.
      </p>
    );
  if (levels === undefined) return <p className="map-progress">Waiting for the first operations…</p>;
  const { phase, checking, results, family, operations } = levels;
  const all = mapLevelsOf(family);
  const checkedCount = Object.keys(results).length;
  switch (phase) {
    case "checking":
      return (
        <p className="map-progress">
          Checking {lowercaseTitle(all.find(({ name }) => name === checking)?.title ?? "…")}: {checkedCount}{" "}
          of {all.length} models checked, {pluralize(operations, "operation")}
          {partialNote}
          <TextButton onClick={cancelConsistencyCheck}>Cancel</TextButton>
        </p>
      );
    case "done":
      return <p className="map-progress">{partialNote === "" ? "" : `Checked${partialNote}.`}</p>;
    case "stopped":
    case "failed":
      return (
        <p className="map-progress" role={phase === "failed" ? "alert" : undefined}>
          {phase === "failed"
            ? "The check stopped early."
            : `Canceled: ${checkedCount} of ${all.length} models checked.`}
          <TextButton onClick={() => void checkRunConsistency(true)}>Check again</TextButton>
        </p>
      );
  }
}

interface Props {
  readonly states: ModelStates;
  readonly family: Family | undefined;
}

/** Explains the map's status icons. Lists "unknown" only if a model has that status. */
function Legend({ states, family }: Props): ReactNode {
  const hasUnknown = Object.values(states).some(({ status }) => status === "unknown");
  const entry = (status: Status, meaning: string): ReactNode => (
    <li>
      <StatusShape status={status} />
      <b>{MODEL_STATUS_LABELS[status]}</b>
      <span className="second">{meaning}</span>
    </li>
  );
  const whyIdle = {
    transactions: "the history consists of transactions",
    objects: "the history has no transactions",
  };
  return (
    <ul className="map-legend xs">
      {entry("holds", "no counterexample exists in this history")}
      {entry("violated", "a witness was found; dashed: it follows from a weaker model")}
      {hasUnknown && entry("unknown", "no verdict within the limits")}
      {entry("idle", family ? whyIdle[family] : "it applies to other operations, or there is no verdict yet")}
    </ul>
  );
}
