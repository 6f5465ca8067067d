import type { ReactNode } from "react";
import type { Kind } from "./systems.ts";

const RING = [0, 1, 2, 3, 4].map((index) => {
  const angle = ((index * 72 - 90) * Math.PI) / 180;
  return { x: 24 + 13 * Math.cos(angle), y: 21 + 13 * Math.sin(angle) };
});
/** The leader is the lower-left node. */
const LEADER = RING[3]!;

const DRAWINGS: Readonly<Record<Kind, ReactNode>> = {
  clients: (
    <>
      <path d="M18 4h24v24M15 7h24v24" className="piece-quiet" />
      <rect x="12" y="10" width="24" height="24" className="piece-client" />
      <text x="24" y="27" className="mid tb">
        c
      </text>
    </>
  ),
  "load-balancer": <path d="M2 20h18M22 8v24M27 12h17M27 20h17M27 28h17" className="piece-line" />,
  service: (
    <>
      <path d="M5 6v8M5 26v8" className="piece-gate" />
      <path d="M10 16h10v8h-10zM24 16h7v8h-7z" className="piece-full" />
      <path d="M32.5 16.5h6v7h-6zM40.5 16.5h6v7h-6z" className="piece-quiet" />
    </>
  ),
  cache: (
    <>
      <circle cx="24" cy="20" r="12" className="piece-quiet" strokeWidth="5" />
      <path d="M24 8a12 12 0 1 1 -12 12" className="piece-ring" />
    </>
  ),
  queue: (
    <>
      <path d="M2 12h44M2 28h44" className="piece-quiet" />
      <path d="M22 16h24v8h-24z" className="piece-full" />
    </>
  ),
  store: (
    <>
      <path
        d={RING.map(({ x, y }) => `M${LEADER.x} ${LEADER.y}L${x} ${y}`).join("")}
        className="piece-quiet"
      />
      {RING.map(({ x, y }) => (
        <circle key={x} cx={x} cy={y} r="4.5" className="piece-node" />
      ))}
      <circle cx={LEADER.x} cy={LEADER.y} r="4.5" className="piece-leader" />
    </>
  ),
};

/** Draws a miniature of a component as it appears in the topology view. */
export function ComponentIcon({ kind }: { readonly kind: Kind }): ReactNode {
  return (
    <svg viewBox="0 0 48 40" aria-hidden="true">
      {DRAWINGS[kind]}
    </svg>
  );
}
