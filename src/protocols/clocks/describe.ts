import type { NodeDescription, NodeNames } from "../../runtime/index.ts";
import { CLOCKS, formatClockTime } from "./clock.ts";
import type { ClocksState } from "./state.ts";

/** Describes a node for the inspector: its clock and the observer's statistics. */
export function describe(state: ClocksState, names: NodeNames): NodeDescription {
  const clock = CLOCKS[state.options.clock];
  const { stamp, received, from, past, ordered, unordered, backwards } = state;
  const what = received === null ? "local" : `received from ${names(from)}, sent at ${clock.text(received)}`;
  return {
    rows: [
      ["clock", state.options.clock],
      ["stamp", clock.text(stamp)],
      ["timestamp size in bytes", String(clock.sizeBytes(stamp))],
      ["physical clock", formatClockTime(state.physicalUs)],
      ["events", String(state.events)],
      ["last event", state.events === 0 ? "none yet" : what],
      [
        "causal past",
        past.map((count, index) => `${names(state.replicas[index]!)} ${count}`).join(", ") || "nothing",
      ],
      ["concurrent pairs seen", String(ordered + unordered)],
      ["of these, ordered by timestamp", String(ordered)],
      ["received before sent", String(backwards)],
    ],
  };
}
