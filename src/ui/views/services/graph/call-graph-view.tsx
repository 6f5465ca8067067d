import { useMemo, useRef, type ReactNode } from "react";
import { formatInteger, formatMean, formatSeconds } from "../../../shared/format/time.ts";
import { useSize } from "../../../shared/browser/use-size.ts";
import { useIsPhone } from "../../../shared/browser/use-media.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useSelection } from "../../../run/state/selection-store.ts";
import { useTheme } from "../../../shared/theme/theme-store.ts";
import { abridgeGroups } from "../data/shown-groups.ts";
import { queueLoad, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { CallLoop } from "./call-loop.tsx";
import { layoutCards, type CallLine, type CardLayout } from "./card-layout.ts";
import { formatForScreenReader } from "./pack-labels.ts";
import { NO_COUNTS } from "../data/load-labels.ts";
import { layoutCallLoop } from "./graph-layout.ts";
import { formatSystemLabels } from "../data/system-labels.ts";
import { useLoad, type LoadNow } from "../data/use-load.ts";
import { GroupCard } from "./group-card.tsx";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

/** Topology view for a run with services. Shows systems, clients, and the recent mean rates between them. */
export function CallGraphView(): ReactNode {
  const now = useLoad();
  return now === undefined ? null : <CallDrawing {...now} />;
}

function CallDrawing({ load, row, timeUs }: LoadNow): ReactNode {
  const svg = useRef<SVGSVGElement>(null);
  const { width, height } = useSize(svg);
  const isPhone = useIsPhone();
  const textSize = useTheme((state) => state.isProjector) ? 20 : 12;
  const selected = useSelection(({ selection }) => (selection.kind === "group" ? selection.name : ""));
  const groups = useMemo(() => abridgeGroups(load.groups, selected), [load, selected]);
  const isAbridged = groups.length < load.groups.length;
  // Leave space for the caption that states the averaging window.
  const above = isPhone && !isAbridged ? 0 : textSize * 1.5;
  const layout = useMemo(
    () => layoutCallLoop(load.groups, { width, height, textSize }),
    [load, width, height, textSize],
  );
  const cards = useMemo(
    () =>
      layout === undefined
        ? layoutCards(groups, { width, height: Math.max(0, height - above), textSize })
        : undefined,
    [layout, groups, width, height, above, textSize],
  );
  return (
    // The label summarizes the drawing for screen readers.
    <svg
      ref={svg}
      className="topology-drawing call-drawing"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="group"
      aria-label={summaryOf(load, groups, row, timeUs)}
    >
      {width > 0 && (
        <>
          {layout !== undefined && <CallLoop {...{ load, row, timeUs, layout, width, height, textSize }} />}
          {cards !== undefined && (
            <g transform={`translate(0 ${above})`}>
              <CallCards {...{ load, row, timeUs }} layout={cards} />
            </g>
          )}
          <text x={isPhone ? 12 : 24} y={textSize} className="t3" style={{ fontSize: textSize }}>
            {isAbridged && (
              <tspan className="t2">
                {groups.length} of {formatInteger(load.groups.length)} groups shown{"\u{2003}"}
              </tspan>
            )}
            {!isPhone && `rates: mean of the last ${formatSeconds(load.windowUs(row), 0)} s`}
            <SampleTime sampleUs={load.timeAt(row)} dx={isPhone ? 0 : textSize} />
          </text>
        </>
      )}
    </svg>
  );
}

/**
 * Shows the time of the metrics sample that the drawing is based on, if playback is paused between two samples. This
 * explains why the drawing's counts may differ from those in the inspector, which are exact at the playhead.
 */
function SampleTime({ sampleUs, dx }: { readonly sampleUs: number; readonly dx: number }): ReactNode {
  const differs = usePlayhead(({ isPlaying, timeUs }) => !isPlaying && Math.round(timeUs) !== sampleUs);
  return differs ? (
    <tspan className="t2" dx={dx}>
      counts: sampled at {formatSeconds(sampleUs)} s
    </tspan>
  ) : null;
}

function summaryOf(load: RunLoad, groups: readonly CallGroup[], row: number, timeUs: number): string {
  return groups
    .flatMap((group) => {
      const { name, kind } = group;
      const labels = formatSystemLabels(load, group, row);
      if (labels !== undefined)
        return `${name}: ${load.isStale(group.nodes, timeUs) ? NO_COUNTS[0] : formatForScreenReader(labels)}`;
      if (kind !== "service") return [];
      const { offered, repeated, rejected, served } = load.service(name, row);
      const [offeredText, retriesText] = [formatMean(offered), formatMean(repeated)];
      return `${name}: ${offeredText} requests per second, ${retriesText} of them retries, ${formatMean(rejected)} rejected, ${formatMean(served)} served`;
    })
    .join(". ");
}

interface Props extends LoadNow {
  readonly layout: CardLayout;
}

/** Draws a multi-service call graph, with a card per group and a line per call edge. */
function CallCards({ load, row, timeUs, layout: { cards, lines, textSize } }: Props): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <g aria-hidden="true">
        {lines.map((line) => (
          <Line
            key={uniqueKey(`${line.from} ${line.to}`)}
            line={line}
            isStuck={isStalled(load, line.from, row)}
          />
        ))}
      </g>
      {cards.map((card) => (
        <GroupCard key={card.group.name} {...{ card, load, row, timeUs, textSize }} />
      ))}
    </>
  );
}

/**
 * Returns whether a system made no progress during the rate-averaging window that ends at the metrics sample with index
 * `row`. A service is stalled if it finished no requests. A queue is stalled if it has messages waiting and none were
 * acknowledged.
 */
function isStalled(load: RunLoad, name: string, row: number): boolean {
  const group = load.group(name);
  if (group?.kind === "queue") {
    const { waiting, acknowledged } = queueLoad(load, group, row);
    return waiting > 0 && acknowledged === 0;
  }
  if (group?.kind !== "service") return false;
  const { served, failed } = load.service(name, row);
  return served + failed === 0;
}

/** Arrowhead size, in pixels. */
const TIP = 6;

function Line({
  line: { points },
  isStuck,
}: {
  readonly line: CallLine;
  readonly isStuck: boolean;
}): ReactNode {
  const end = points.at(-1)!;
  const route = [...points.slice(0, -1), { x: end.x - TIP, y: end.y }];
  return (
    <>
      <path
        className={`call-line ${isStuck ? "stuck" : ""}`}
        d={`M${route.map(({ x, y }) => `${x} ${y}`).join("L")}`}
      />
      <path className="call-tip" d={`M${end.x} ${end.y}l${-TIP - 1} ${-TIP / 2}v${TIP}z`} />
    </>
  );
}
