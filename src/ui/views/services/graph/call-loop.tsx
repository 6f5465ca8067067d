import type { ReactNode } from "react";
import { Balancers } from "../data/balancers.tsx";
import { CallEdge } from "./call-edge.tsx";
import { ClientLoop } from "./client-loop.tsx";
import { exchangeOf } from "../exchange.ts";
import { scaleTop } from "../charts/scale-top.ts";
import { ServiceMark } from "./service-mark.tsx";
import type { GraphViewport, CallLoopLayout } from "./graph-layout.ts";
import { StoreMark } from "./store-mark.tsx";
import type { LoadNow } from "../data/use-load.ts";

interface Props extends LoadNow, GraphViewport {
  readonly layout: CallLoopLayout;
}

/** Draws a client group and the system that it calls, with flow widths proportional to their rates. */
export function CallLoop({ load, row, timeUs, layout, width, height, textSize }: Props): ReactNode {
  const { loop, systems, listed } = layout;
  // Pixels of flow width per request per second. The scale is rounded to coarse steps so that it rarely changes, and a
  // flow that widens normally means a rising rate.
  const scale = layout.maxFlowWidth / scaleTop(load.peak);
  const target = systems.get(loop.target)!;
  const { sent } = load.service(loop.target, row);
  return (
    <>
      {Array.from(systems, ([name, box]) =>
        box === target ? null : <CallEdge key={name} from={target} to={box} width={sent * scale} />,
      )}
      <ClientLoop
        layout={loop}
        target={target}
        flows={exchangeOf(load, loop.clients, row)}
        scale={scale}
        textSize={textSize}
      />
      <Balancers {...{ load, row, layout, textSize }} />
      {load.groups.map((group) => {
        const box = systems.get(group.name);
        if (box === undefined) return null;
        return group.kind === "service" ? (
          <ServiceMark key={group.name} {...{ group, load, row, timeUs, box, scale, textSize }} />
        ) : (
          <StoreMark key={group.name} group={group} box={box} textSize={textSize} isInLine={false} />
        );
      })}
      {listed !== undefined && (
        <StoreMark
          group={listed}
          box={{ x0: 8, x1: width - 8, y0: height - textSize * 2.2, y1: height }}
          textSize={textSize}
          isInLine
        />
      )}
    </>
  );
}
