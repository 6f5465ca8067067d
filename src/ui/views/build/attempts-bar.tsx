import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { attemptsOf } from "./policy.ts";
import type { Data } from "./systems.ts";

/** Width of the drawing, in pixels. */
const WIDTH = 240;

/** Draws the timeline of a call that gets no response, with one bar per attempt that lasts until its timeout. */
export function AttemptsBar({ policy }: { readonly policy: Data }): ReactNode {
  const attempts = attemptsOf(policy);
  if (attempts === undefined) return <p className="attempts second">Waits indefinitely for a response.</p>;
  const { timeoutUs, waitsUs, tries } = attempts;
  const starts = [0];
  for (const waitUs of waitsUs) starts.push(starts.at(-1)! + timeoutUs + waitUs);
  const endUs = starts.at(-1)! + timeoutUs;
  const scale = WIDTH / endUs;
  const isWhole = tries === starts.length;
  return (
    <figure className="attempts">
      <svg viewBox={`0 0 ${WIDTH + 14} 16`} aria-hidden="true">
        {starts.map((startUs, index) => {
          const [from, to] = [startUs * scale, (startUs + timeoutUs) * scale];
          return (
            <g key={startUs}>
              <path className={index === 0 ? "attempt" : "attempt again"} d={`M${from} 8H${to}`} />
              <path className="attempt-end" d={`M${to} 1v14`} />
            </g>
          );
        })}
        {isWhole && <path className="attempt-end" d={`M${WIDTH + 5} 5l6 6m0 -6l-6 6`} />}
      </svg>
      <figcaption className="xs second">
        {isWhole
          ? `No response: fails within ${formatTime(endUs)}`
          : tries === Infinity
            ? "No response: retries indefinitely"
            : `No response: fails after ${tries} attempts`}
      </figcaption>
    </figure>
  );
}
