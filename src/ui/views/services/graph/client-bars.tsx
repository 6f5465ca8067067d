import type { ReactNode } from "react";
import { CallStart } from "../data/call-start.tsx";
import type { Exchange } from "../exchange.ts";
import { scaleTop } from "../charts/scale-top.ts";
import type { Box } from "./graph-layout.ts";

interface Props {
  readonly flows: Exchange;
  /** Highest request rate at any service, which sets the scale. */
  readonly peak: number;
  readonly box: Box;
}

/** Draws bars for the clients' new requests and retries, with goodput below. Length is proportional to rate. */
export function ClientBars({ flows, peak, box: { x0, x1, y0, y1 } }: Props): ReactNode {
  const { first, retries, inTime } = flows;
  const scale = (x1 - x0) / scaleTop(peak);
  const thickness = Math.max(3, Math.min(12, (y1 - y0) / 3));
  const middle = (y0 + y1) / 2;
  const bar = (className: string, from: number, rate: number, y: number): ReactNode =>
    rate > 0 && (
      <path className={className} d={`M${x0 + from * scale} ${y}h${rate * scale}`} strokeWidth={thickness} />
    );
  return (
    <>
      <CallStart x0={x0 + (first + retries) * scale} x1={x1} y={middle} />
      {bar("flow", 0, first, middle)}
      {bar("flow retry", first, retries, middle)}
      {bar("flow good", 0, inTime, middle + thickness + 1)}
    </>
  );
}
