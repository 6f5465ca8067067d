import type { ReactNode } from "react";
import type { CallLine, CardLayout } from "./card-layout.ts";
import { GroupCard } from "./group-card.tsx";
import { queueLoad, type RunLoad } from "../../../../session/index.ts";
import type { LoadNow } from "../data/use-load.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";

interface Props extends LoadNow {
  readonly layout: CardLayout;
}

/** Draws a multi-service call graph, with a card per group and a line per call edge. */
export function CallCards({ load, row, timeUs, layout: { cards, lines, textSize } }: Props): ReactNode {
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

/** Returns whether a service or queue is stalled, completing no downstream calls. */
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
