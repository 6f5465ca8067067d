import { describe, expect, it } from "vitest";
import { EventKind, isDrop } from "../../../src/runtime/index.ts";
import { savedRunOf } from "../../../src/session/exports/export-input.ts";
import { exportText, createExportInput } from "./export-input.ts";

const facts = createExportInput();
const lines = exportText("shiviz", facts).split("\n");

interface Logged {
  readonly event: string;
  readonly host: string;
  readonly clock: Readonly<Record<string, number>>;
}

/** Parses the log as ShiViz does: the pattern, the delimiter, and then every match of the pattern in the rest. */
function readLog(): Logged[] {
  const pattern = new RegExp(`^${lines[0]!}$`, "gm");
  return [...lines.slice(2).join("\n").matchAll(pattern)].map(({ groups }) => ({
    event: groups!["event"]!,
    host: groups!["host"]!,
    clock: JSON.parse(groups!["clock"]!) as Logged["clock"],
  }));
}

describe("a ShiViz log", () => {
  const log = readLog();

  it("starts with the pattern and an empty execution delimiter", () => {
    expect(lines.slice(0, 2)).toEqual(["(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})", ""]);
  });

  it("has exactly one two-line match per event, except for dropped messages", () => {
    const { trace } = facts;
    const events = Array.from({ length: trace.length }, (_, index) => index);
    expect(log).toHaveLength(events.filter((index) => !isDrop(trace.kind(index))).length);
    expect(log.map(({ host }) => host)).not.toContain("");
  });

  it("has no match in its header, regardless of the scenario text", () => {
    const saved = { ...savedRunOf(facts), text: ' {"n1":1}\nn1 {"n1":1}' };
    const head = exportText("shiviz", { ...facts, saved }).split("\nn1 starts", 1)[0]!;
    expect(head).toContain("lightcone.run=");
    expect(head).not.toMatch(new RegExp(lines[0]!, "m"));
  });

  it("increments each host's own clock entry by one from 1, as ShiViz requires", () => {
    const own = new Map<string, number>();
    for (const { host, clock } of log) {
      expect(clock[host]).toBe((own.get(host) ?? 0) + 1);
      own.set(host, clock[host]!);
    }
    expect([...own.keys()].sort()).toEqual(["c1", "c2", "faults", "n1", "n2", "n3"]);
  });

  it("advances the receiver's clock to at least the sender's entry", () => {
    const { trace, cluster } = facts;
    const indices = Array.from({ length: trace.length }, (_, index) => index).filter(
      (index) => !isDrop(trace.kind(index)),
    );
    indices.forEach((index, place) => {
      if (trace.kind(index) !== EventKind.deliver) return;
      const sender = cluster.nameOf(trace.peer(index));
      const sending = log[indices.indexOf(trace.cause(index))]!;
      expect(log[place]!.clock[sender]).toBeGreaterThanOrEqual(sending.clock[sender]!);
    });
  });

  it("reports a dropped message at its send event", () => {
    const losses = log.flatMap(({ event }) => event.match(/ is lost/g) ?? []);
    const { trace } = facts;
    const dropped = Array.from({ length: trace.length }, (_, index) => trace.kind(index)).filter(isDrop);
    expect(dropped.length).toBeGreaterThan(5);
    expect(losses).toHaveLength(dropped.length);
  });
});
