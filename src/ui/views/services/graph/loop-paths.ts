import type { Box } from "./graph-layout.ts";

/** Widths of the flows between clients and the system that they call, in pixels. */
export interface LoopWidths {
  /** New requests and retries. */
  readonly first: number;
  readonly retries: number;
  /** First attempts that leave the clients. */
  readonly sent: number;
  /** Traffic forwarded by a load balancer at `x`. */
  readonly forwarded: { readonly x: number; readonly first: number; readonly retries: number } | undefined;
  readonly rejected: number;
  /** Late and timely responses. */
  readonly late: number;
  readonly inTime: number;
  /** Operations that end without a successful response. */
  readonly errors: number;
}

export interface Flow {
  readonly path: string;
  readonly width: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface LoopPaths {
  /** One flow per section: into the clients, out of the clients, and out of the load balancer. */
  readonly first: readonly [Flow, Flow, Flow];
  readonly retries: readonly [Flow, Flow];
  readonly rejected: Flow;
  readonly late: Flow;
  readonly inTime: Flow;
  readonly errors: Flow;
  /** Positions of the crosses along the rejection and error flows. */
  readonly crosses: readonly Point[];
  /** Position of the clients, where responses arrive and retries leave. */
  readonly clients: Point;
  /** Free space inside the loop, to the right of the clients. */
  readonly interior: Box;
  /** A point just right of where rejected requests turn back. */
  readonly turnsAt: Point;
  /** A point on the left edge of the response flow as it descends from the system. */
  readonly fallsAt: Point;
}

/** Radius of the corner where responses turn toward the clients, in pixels. */
const CORNER = 20;
const CROSS_SPACING = 13;

/**
 * Computes the SVG paths of the request and response flows, which form a loop:
 *
 * 1. Requests enter at the top left and flow right. Rejected requests turn back at the system's entrance.
 * 2. Responses leave the system's far end at `exitX`, descend from `exitY`, and return along the bottom.
 * 3. At the clients, some responses exit to the left and others loop around as retries.
 */
export function loopPaths(
  { x0, y0, x1, y1 }: Box,
  widths: LoopWidths,
  exitX: number,
  exitY: number,
): LoopPaths {
  const { retries, sent, forwarded, rejected, late, inTime, errors } = widths;
  const first = Math.max(widths.first, sent);
  // Bottom flows, from outermost to innermost.
  const inTimeY = y1 - inTime / 2;
  const lateY = y1 - inTime - late / 2;
  const rejectedY = y1 - inTime - late - rejected / 2;
  const errorsY = y1 - inTime - errors / 2;
  const retryBottomY = Math.min(rejectedY - rejected / 2, errorsY - errors / 2 - retries) + retries / 2;
  const retryTopY = y0 + first + retries / 2;
  const round = Math.max(4, (retryBottomY - retryTopY) / 2);
  const clientsX = x0 + 6 + round + retries / 2;

  const endX = forwarded?.x ?? x1;
  const atGate = forwarded === undefined ? first + retries : forwarded.first + forwarded.retries;
  // Sections overlap by half a pixel, so that no seam shows.
  const section = (fromX: number, toX: number, width: number, y = y0): Flow => ({
    path: `M${Math.max(x0, fromX - 0.5)} ${y + width / 2}H${toX}`,
    width,
  });

  const turnY = y0 + atGate - rejected / 2;
  const turn = Math.max(4, (rejectedY - turnY) / 2);
  const turnX = Math.max(clientsX + 8, x1 - 7 - turn - rejected / 2);

  const inTimeX = exitX - inTime / 2;
  const lateX = exitX - inTime - late / 2;
  // The flows turn the corner on concentric arcs.
  const fall = (y: number, x: number): string => {
    const radius = CORNER + x - lateX;
    return `M${x} ${exitY}V${y - radius}A${radius} ${radius} 0 0 1 ${x - radius} ${y}`;
  };
  return {
    first: [
      section(x0, Math.min(clientsX, endX), widths.first),
      section(Math.min(clientsX, endX), endX, sent),
      section(endX, x1, forwarded?.first ?? 0),
    ],
    retries: [
      {
        path: `M${clientsX} ${retryBottomY}A${round} ${round} 0 0 1 ${clientsX} ${retryTopY}H${endX}`,
        width: retries,
      },
      section(endX, x1, forwarded?.retries ?? 0, y0 + (forwarded?.first ?? 0)),
    ],
    rejected: {
      path: `M${turnX} ${turnY}A${turn} ${turn} 0 0 1 ${turnX} ${rejectedY}H${clientsX}`,
      width: rejected,
    },
    late: { path: `${fall(lateY, lateX)}H${clientsX}`, width: late },
    inTime: { path: `${fall(inTimeY, inTimeX)}H${x0}`, width: inTime },
    errors: { path: `M${clientsX} ${errorsY}H${x0}`, width: errors },
    crosses: [
      ...(rejected > 0 ? crossesOn({ x: turnX, y: turnY }, turn, clientsX) : []),
      ...(errors > 0 ? crossesBetween(clientsX - CROSS_SPACING / 2, x0, errorsY) : []),
    ],
    clients: { x: clientsX, y: (retryTopY + retries / 2 + retryBottomY - retries / 2) / 2 },
    interior: {
      x0: clientsX,
      x1: turnX + (rejected > 0 ? turn * 0.6 : 0),
      y0: y0 + first + retries,
      y1: rejectedY - rejected / 2,
    },
    turnsAt: { x: turnX + turn + rejected / 2, y: (turnY + rejectedY) / 2 },
    fallsAt: { x: lateX - late / 2, y: (exitY + lateY) / 2 },
  };
}

/** Returns crosses along the semicircle that starts at a point, and then along the line back to `toX`. */
function crossesOn({ x, y }: Point, radius: number, toX: number): Point[] {
  const round = Math.PI * radius;
  const crosses: Point[] = [];
  for (let distance = round * 0.2; distance < round; distance += CROSS_SPACING) {
    const angle = distance / radius - Math.PI / 2;
    crosses.push({ x: x + radius * Math.cos(angle), y: y + radius + radius * Math.sin(angle) });
  }
  return [...crosses, ...crossesBetween(x, toX, y + 2 * radius)];
}

function crossesBetween(from: number, to: number, y: number): Point[] {
  const count = Math.max(0, Math.floor((from - to) / CROSS_SPACING));
  return Array.from({ length: count }, (_, index) => ({ x: from - (index + 0.5) * CROSS_SPACING, y }));
}
