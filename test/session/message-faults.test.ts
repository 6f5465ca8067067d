import { expect, test } from "vitest";
import { formatDuration } from "../../src/base/index.ts";
import type { EventDetail, Frame, InFlight, SessionApi } from "../../src/session/index.ts";
import { applyValidEdit, finish, openSmallSession } from "./small-run.ts";

const isSame = (one: InFlight, other: InFlight): boolean =>
  one.from === other.from && one.to === other.to && one.sentUs === other.sentUs && one.tag === other.tag;

/** Returns the first event at or after `timeUs` that satisfies `isMeant`. */
async function findEvent(
  session: SessionApi,
  timeUs: number,
  isMeant: (event: EventDetail) => boolean,
): Promise<EventDetail> {
  for (let index = 0; ; index++) {
    const event = await session.event(index);
    if (event === undefined) throw new Error("there is no such event");
    if (event.timeUs >= timeUs && isMeant(event)) return event;
  }
}

/**
 * Applies a fault to an in-flight message in the middle of the run. Returns the original message, the frame at the
 * fault, and the event that delivers or drops the message.
 */
async function strike(
  what: string,
  more: string,
): Promise<{ before: InFlight; frame: Frame; end: EventDetail }> {
  const { session, info } = await openSmallSession();
  const { times } = await finish(session);
  let event = times.findIndex((us) => us > 500_000);
  let seen = await session.frame({ event });
  const isEarlier = ({ sentUs }: InFlight): boolean => sentUs < seen.timeUs;
  while (!seen.messages.some(isEarlier)) seen = await session.frame({ event: ++event });
  const before = seen.messages.find(isEarlier)!;
  const ends = `[${info.nodes[before.from]!.name}, ${info.nodes[before.to]!.name}]`;
  const yaml = `{ ${what}: ${ends}, sent: ${formatDuration(before.sentUs)}, type: ${info.tags[before.tag]!.name}${more} }`;
  await applyValidEdit(session, { do: "inject", atUs: seen.timeUs, yaml });
  await finish(session);
  const fault = await findEvent(session, seen.timeUs, ({ text }) =>
    text.startsWith(what.replace("-message", " ")),
  );
  const frame = await session.frame({ event: fault.index });
  const { arrivesUs } = frame.messages.find((message) => isSame(message, before))!;
  const end = await findEvent(
    session,
    arrivesUs,
    ({ why, node }) => why[1]?.index === before.cause && node === before.to,
  );
  return { before, frame, end };
}

test("shows the new arrival time of a delayed message in the frame and delivers it then", async () => {
  const { before, frame, end } = await strike("delay-message", ", by: 30ms");
  const arrivesUs = before.arrivesUs + 30_000;
  expect(frame.messages.find((message) => isSame(message, before))).toEqual({ ...before, arrivesUs });
  expect(end.timeUs).toBe(arrivesUs);
  expect(end.text).toMatch(/^[nc]\d receives /);
});

test("marks a dropped message in the frame and drops it at its original arrival time", async () => {
  const { before, frame, end } = await strike("drop-message", "");
  expect(frame.messages.find((message) => isSame(message, before))).toEqual({ ...before, willDrop: true });
  expect(end.timeUs).toBe(before.arrivesUs);
  expect(end.text).toMatch(/ is dropped by a fault/);
});
