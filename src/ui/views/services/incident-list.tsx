import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { pause, seek } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { formatMedianLatencies, incidentTimeline, type IncidentEvent } from "./incident-timeline.ts";
import { outcomeAt } from "./data/outcome-at.ts";
import { clientsOf } from "../../../session/index.ts";
import type { LoadNow } from "./data/use-load.ts";
import { TimedList } from "../common/timed-list.tsx";

interface Props extends LoadNow {
  readonly service: string;
}

/**
 * Explains a service's state by listing recent faults and their effects, newest first. Clicking an entry seeks to its
 * time.
 */
export function IncidentList({ load, service, row, timeUs: nowUs }: Props): ReactNode {
  const data = useRun((state) => state.data);
  const report = useRun((state) => state.report);
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const isVerdictWithheld = useLesson(isWithheld);
  const outcome = usePlayhead(
    ({ timeUs }) => report && !isVerdictWithheld && outcomeAt(report, timeUs, untilUs),
  );
  if (data === undefined) return null;
  const incidentEvents = incidentTimeline(load, data, service, nowUs, report);
  if (incidentEvents.length === 0) return null;
  const clients = clientsOf(load, service);
  const times = formatMedianLatencies(load, data, service, row, report);
  const { residenceUs } = load.service(service, row);
  const hasNoGoodput = clients.length > 0 && clients.every(({ name }) => load.clients(name, row).ok === 0);
  const title =
    outcome === "invalid"
      ? "Why does it not recover?"
      : outcome === "valid"
        ? "How it recovered"
        : "What happened";
  return (
    <>
      <h3>{title}</h3>
      {outcome === "invalid" && report?.diagnosis !== undefined && (
        <p>
          <b>{report.diagnosis.headline}</b>
        </p>
      )}
      {times !== undefined && <p>median latency {times.now}</p>}
      {/* Wait for the run's report before showing the median latency from before the first fault. Only the report can tell that fault apart from setup steps, such as the initial ramp up to normal load. */}
      {report !== undefined && times?.before !== undefined && times.before !== times.now && (
        <p className="second">before the first fault: {times.before}</p>
      )}
      {times === undefined && residenceUs !== undefined && (
        <p>
          mean time in system {formatTime(residenceUs)}
          {hasNoGoodput && "; no request succeeds"}
        </p>
      )}
      <IncidentEvents events={incidentEvents.toReversed()} label={title} />
    </>
  );
}

/** Lists events. Clicking one seeks to its time. */
export function IncidentEvents({
  events,
  label,
}: {
  readonly events: readonly IncidentEvent[];
  readonly label: string;
}): ReactNode {
  const items = events.map(({ kind, timeUs, text }) => ({
    kind,
    time: formatSeconds(timeUs, 1),
    text,
    onClick() {
      pause();
      seek(timeUs);
    },
  }));
  return <TimedList label={label} items={items} />;
}
