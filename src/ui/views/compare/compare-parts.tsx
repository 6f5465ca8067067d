/** The parts that a comparison of mitigations and a comparison of two branches have in common. */
import type { ReactNode } from "react";
import { faultMarksOf, type Series } from "../../../session/index.ts";
import { TimeSeriesChart } from "../charts/kit/time-series-chart.tsx";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { setCompareChooser } from "./compare-store.ts";
import { useRunSoFar } from "../charts/use-run-so-far.ts";

interface HeadProps {
  readonly headline: string;
  /** A line below the headline. */
  readonly children?: ReactNode;
  readonly actions?: ReactNode;
}

export function CompareHead({ headline, children, actions }: HeadProps): ReactNode {
  return (
    <header className="compare-head actions">
      <h2>{headline}</h2>
      {actions}
      <OutlineButton onClick={() => setCompareChooser(true)}>Add variant</OutlineButton>
      {children !== undefined && <p>{children}</p>}
    </header>
  );
}

interface OverlayProps {
  readonly timesUs: readonly number[];
  readonly goodput: readonly Series[];
  readonly offered: readonly Series[];
  /** Where `offered` is measured. Default: at the clients. */
  readonly offeredAt?: string | undefined;
}

const CHART_HEIGHT = 232;

/** Plots the goodput and the offered load of several variants, with the faults of the open run. */
export function Overlay({ timesUs, goodput, offered, offeredAt = "clients" }: OverlayProps): ReactNode {
  const run = useRunSoFar();
  const faults = run === undefined ? [] : faultMarksOf(run);
  const common = { unit: "req/s", timesUs, faults, height: CHART_HEIGHT };
  return (
    <div className="compare-overlay">
      <TimeSeriesChart title="Goodput at clients" series={goodput} {...common} />
      <TimeSeriesChart title={`Offered load at ${offeredAt}`} series={offered} {...common} />
    </div>
  );
}
