import type { ReactNode } from "react";
import { formatInstant } from "../../../base/index.ts";
import { loadOf, type Diagnosis } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";
import { compareMitigations, openExperiment, useOffersSearch } from "../experiments/open-experiment.ts";
import { IncidentEvents } from "../services/incident-list.tsx";
import { incidentTimeline } from "../services/incident-timeline.ts";
import { Facts } from "../../shared/components/facts.tsx";
import { OutlineButton, PrimaryButton } from "../../shared/components/controls.tsx";
import "./diagnosis-panel.css";

/** Names the bottleneck and the feedback loop of the run, and leads to the experiments that address them. */
export function DiagnosisPanel(): ReactNode {
  const diagnosis = useRun((state) => state.report?.diagnosis);
  if (diagnosis === undefined) return null;
  const { headline, detail, path, fromUs, toUs } = diagnosis;
  return (
    <section className="panel diagnosis" aria-label="Diagnosis">
      <h2>{headline}</h2>
      <p className="diagnosis-detail second">{detail}</p>
      {path.length > 0 && (
        <p className="quiet">
          Measured from {formatInstant(fromUs)} to {formatInstant(toUs)}, not at the playhead.
        </p>
      )}
      {path.length > 1 && <Facts facts={[{ label: "Path", value: path.join(" → ") }]} />}
      {path.length > 0 && <KeyEvents diagnosis={diagnosis} />}
      <Actions />
    </section>
  );
}

/** The panel lists the start of the incident. The Selection tab has all of it. */
const MAX_EVENTS = 5;

function KeyEvents({ diagnosis: { path, toUs } }: { readonly diagnosis: Diagnosis }): ReactNode {
  const { info, data, report } = useRun((state) => state);
  if (info === undefined || data?.samples === undefined) return null;
  const load = loadOf(info, data);
  const events =
    load.group(path[0]!) === undefined ? [] : incidentTimeline(load, data, path[0]!, toUs, report);
  const shown = events.filter(({ kind }) => kind !== "alert").slice(0, MAX_EVENTS);
  if (shown.length === 0) return null;
  return (
    <>
      <h3>Incident at {path[0]}</h3>
      <IncidentEvents events={shown} label="Start of the incident" />
    </>
  );
}

function Actions(): ReactNode {
  const isRestricted = useView((state) => state.hide !== undefined);
  const hasThreshold = useOffersSearch("threshold");
  if (isEmbedded || isRestricted) return null;
  return (
    <p className="diagnosis-actions">
      {hasThreshold && (
        <OutlineButton onClick={() => openExperiment("threshold")}>Find the recovery threshold</OutlineButton>
      )}
      <PrimaryButton onClick={compareMitigations}>Compare mitigations</PrimaryButton>
    </p>
  );
}
