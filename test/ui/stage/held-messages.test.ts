import { expect, test } from "vitest";
import { EventKind } from "../../../src/ui/run/kinds.ts";
import { RunData } from "../../../src/ui/run/run-data.ts";
import { flightsBesideHeld } from "../../../src/ui/stage/held-messages.ts";
import { infoOf } from "../run/infos.ts";
import { chunkOf } from "../run/records.ts";

test("a message to a paused node flies as long as is usual, and is not drawn from then on", () => {
  const data = new RunData(infoOf(["n0", "n1", "n2"]));
  // n1 is paused from 0 to 900; n0 sends to n1 and n2 at 10, and its clock ticks at 12 and 100.
  const columns = chunkOf([
    { timeUs: 0, node: 1, kind: EventKind.timer },
    { timeUs: 10, node: 0, kind: EventKind.timer },
    { timeUs: 12, node: 0, kind: EventKind.timer },
    { timeUs: 100, node: 0, kind: EventKind.timer },
    { timeUs: 900, node: 1, peer: 0, cause: 1 },
    { timeUs: 910, node: 2, peer: 0, cause: 1 },
  ]);
  const paused = { kind: "status", text: "paused", node: 1, event: 0, timeUs: 0, value: 0 };
  data.append({ columns, notes: [paused], history: [], violations: [] });
  data.usualFlightUs = 20;
  const endsAt = (event: number): number[] =>
    flightsBesideHeld(data, event, 9).newest.map(({ endUs }) => endUs);
  expect(endsAt(2)).toEqual([30, 910]);
  expect(endsAt(3)).toEqual([910]);
});
