import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  KeyEventIndex,
  KEY_EVENT_KINDS,
  type KeyEventKind,
} from "../../../../src/session/analysis/key-events/key-events.ts";

const note = (
  event: number,
  kind: string,
  text: string,
  value = 0,
): Parameters<KeyEventIndex["addNote"]>[0] => ({
  event,
  timeUs: event * 10,
  node: event % 3,
  kind,
  text,
  value,
});

const create = (): KeyEventIndex => new KeyEventIndex((node) => `n${node + 1}`, ["held"]);

test("describes a Paxos proposer without calling it a leader", () => {
  const keyEvents = create();
  keyEvents.addNote(note(1, "role", "preparing", 129));
  keyEvents.addNote(note(2, "role", "proposer", 129));
  keyEvents.addNote(note(4, "role", "acceptor", 130));
  expect(keyEvents.at("role", 0)?.text).toBe("n2 prepares ballot 129");
  expect(keyEvents.at("leader", 0)?.text).toBe("n3 passes phase 1 with ballot 129");
  expect(keyEvents.at("role", 1)?.text).toBe("n2 becomes an acceptor");
});

test("formats each kind of key event", () => {
  const keyEvents = create();
  keyEvents.addNote(note(1, "role", "leader"));
  keyEvents.addNote(note(2, "role", "candidate"));
  keyEvents.addNote(note(3, "commit", "commits 7", 7));
  keyEvents.addNote(note(4, "fault", "crash n1"));
  keyEvents.addNote(note(4, "held", "holds x 7 back"));
  keyEvents.addNote(note(4, "stamp", "not a key event"));
  keyEvents.addViolation({ event: 5, timeUs: 50, node: 0, invariant: "raft/x", message: "two leaders" });
  expect(KEY_EVENT_KINDS.map((kind) => keyEvents.at(kind, 0)?.text)).toEqual([
    "n2 leads",
    "n3 becomes a candidate",
    "n2: holds x 7 back",
    undefined,
    "crash n1",
    "two leaders",
    "n1 commits 7",
    undefined,
  ]);
});

test('describes a resource manager\'s states with "is" rather than "becomes"', () => {
  const keyEvents = create();
  keyEvents.addNote(note(1, "role", "prepared"));
  keyEvents.addNote(note(2, "role", "committed"));
  expect(keyEvents.at("role", 0)?.text).toBe("n2 is prepared");
  expect(keyEvents.at("role", 1)?.text).toBe("n3 is committed");
});

test("does not treat starting as a follower as a key event", () => {
  const keyEvents = create();
  keyEvents.addNote(note(0, "role", "follower"));
  expect(keyEvents.count("role")).toBe(0);
});

const runs = fc.array(fc.record({ gap: fc.integer({ min: 0, max: 3 }), isCommit: fc.boolean() }), {
  maxLength: 60,
});

test("matches a naive list for navigation and counts", async () => {
  await fc.assert(
    fc.property(runs, (steps) => {
      const keyEvents = create();
      const naive: { readonly event: number; readonly kind: KeyEventKind }[] = [];
      let end = 0;
      for (const { gap, isCommit } of steps) {
        end += gap;
        naive.push({ event: end, kind: isCommit ? "commit" : "leader" });
        keyEvents.addNote(note(end, isCommit ? "commit" : "role", isCommit ? "commits" : "leader"));
      }
      expectSame(keyEvents, naive, end);
    }),
  );
});

function expectSame(
  keyEvents: KeyEventIndex,
  list: readonly { readonly event: number; readonly kind: KeyEventKind }[],
  end: number,
): void {
  for (const kinds of [["commit"], ["leader"], ["commit", "leader"]] as const) {
    const events = list.filter(({ kind }) => kinds.some((one) => one === kind)).map(({ event }) => event);
    for (let at = -1; at <= end + 1; at++) {
      const before = events.filter((event) => event <= at);
      const after = events.find((event) => event > at);
      expect(keyEvents.next(at, kinds)?.event).toBe(after);
      expect(keyEvents.previous(at, kinds)?.event).toBe(events.findLast((event) => event < at));
      expect(keyEvents.last(at, kinds)?.event).toBe(before.at(-1));
      expect(keyEvents.countUntil(at, kinds)).toBe(before.length);
      const around = keyEvents.around(at * 10, kinds);
      expect(around.lastUs).toBe((before.at(-1) ?? -Infinity) * 10);
      expect(around.nextUs).toBe((after ?? Infinity) * 10);
    }
  }
}

test("sorts violations that are reported out of order", () => {
  const keyEvents = create();
  for (const event of [9, 4, 6])
    keyEvents.addViolation({ event, timeUs: event, node: 0, invariant: "x", message: `at ${event}` });
  expect([0, 1, 2].map((rank) => keyEvents.at("violation", rank)?.text)).toEqual(["at 4", "at 6", "at 9"]);
});
