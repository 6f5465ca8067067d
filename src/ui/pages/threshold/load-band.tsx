import type { ReactNode } from "react";
import { UNKNOWN_CAPACITY, type LoadSearchPlan } from "../../../experiments/index.ts";
import { loadZones } from "./chart-data.ts";
import type { ThresholdSearchState } from "./search-threshold.ts";
import { formatRequestRate } from "./threshold-labels.ts";

/** The label above each range of loads, which is hidden if the range is too narrow, and its entry in the legend. */
const ZONE_LABELS = {
  unknown: ["", "not tested"],
  safe: ["Recovers", "recovers on its own"],
  unconfirmed: ["Most recover", "most runs recover, no safe load confirmed"],
  risky: ["At risk", "may not recover"],
  fragile: ["Metastable", "no recovery after a fault"],
  nearCapacity: ["No recovery", "no recovery, may be over capacity"],
  overCapacity: ["Overloaded", "over capacity even without faults"],
} as const;

interface Props {
  readonly plan: LoadSearchPlan;
  readonly searchState: ThresholdSearchState;
}

/** Draws the load axis, divided into zones where the system recovers, is metastable, or is overloaded. */
export function LoadBand({ plan, searchState }: Props): ReactNode {
  const { high } = searchState.capacity ?? UNKNOWN_CAPACITY;
  const maxLoad = Math.max(plan.vary[1].high, plan.load * 1.1, high === Infinity ? 0 : high * 1.3);
  const top = Number(maxLoad.toPrecision(2));
  const zones = loadZones(plan, searchState, top);
  return (
    <div className="load-band">
      <div aria-hidden="true">
        {zones.map(({ id, from, to }) => (
          <div key={from} style={{ width: `${(100 * (to - from)) / top}%` }}>
            <b>{ZONE_LABELS[id][0]}</b>
            <i className={`zone-${id}`} />
          </div>
        ))}
        <i className="current-load" style={{ left: `${(100 * plan.load) / top}%` }} />
      </div>
      <ul aria-label="Outcome by load">
        {zones.map(({ id, from, to }) => (
          <li key={from}>
            <i className={`zone-${id}`} />
            {formatRequestRate(from)}–{formatRequestRate(to)} req/s: {ZONE_LABELS[id][1]}
          </li>
        ))}
        <li>
          <i className="current-load" />
          {formatRequestRate(plan.load)} req/s: current load
        </li>
      </ul>
    </div>
  );
}
