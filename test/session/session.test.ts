import { beforeAll, describe, expect, it } from "vitest";
import {
  EXPORT_FORMATS,
  runName,
  type Progress,
  type RunInfo,
  type SessionApi,
} from "../../src/session/index.ts";
import { finish, fingerprintOf, openSmallSession, smallText as text } from "./small-run.ts";

describe("session", () => {
  let session: SessionApi;
  let info: RunInfo;
  let total: { records: number; last: Progress; times: number[] };
  beforeAll(async () => {
    ({ session, info } = await openSmallSession());
    total = await finish(session);
  });

  it("computes the same run as the CLI", () => {
    expect(total.last.fingerprint).toBe(fingerprintOf(text));
    expect(total.records).toBe(total.last.events);
    expect(total.times).toEqual(total.times.toSorted((a, b) => a - b));
    expect(info.nodes.map((node) => node.name)).toEqual(["n1", "n2", "n3", "c1", "c2"]);
    expect(info.faults).toEqual([
      {
        atUs: 1_000_000,
        text: "crash n1 for 300ms",
        isManual: false,
        disabled: false,
        entry: 0,
        yaml: "{ crash: n1, for: 300ms }",
      },
    ]);
    expect(info.command).toBe("npx lightcone run small.yaml --seed 7");
  });

  it("returns the exact frame of any event, with node states and in-flight messages", async () => {
    const event = total.times.findIndex((us) => us > 1_100_000);
    const frame = await session.frame({ event, hash: true });
    expect(frame.event).toBe(event);
    expect(frame.nodes[0]!.status).toBe("down");
    expect(frame.nodes[1]!.term).toBeGreaterThan(0);
    expect(frame.stateHash).toMatch(/^[0-9a-f]{16}$/);
    for (const message of frame.messages) {
      expect(message.sentUs).toBeLessThanOrEqual(frame.timeUs);
      expect(message.arrivesUs).toBeGreaterThanOrEqual(frame.timeUs);
    }
    const before = await session.frame({ event: -1 });
    expect(before.timeUs).toBe(0);
    expect(await session.frame({ event, hash: true })).toEqual(frame);
  });

  it("describes an event and its causal chain", async () => {
    const detail = (await session.event(total.records - 1))!;
    expect(detail.text).toMatch(/n\d|c\d/);
    expect(detail.why.length).toBeGreaterThan(1);
    expect(detail.why[0]!.index).toBe(total.records - 1);
    for (let at = 1; at < detail.why.length; at++) {
      expect(detail.why[at]!.index).toBeLessThan(detail.why[at - 1]!.index);
    }
    expect(await session.event(total.records)).toBeUndefined();
  });

  it("evaluates the computed run", async () => {
    const report = await session.evaluate();
    expect(report.done).toBe(true);
    expect(report.operations.invoke).toBeGreaterThan(50);
    expect(report.checks.find((check) => check.name === "linearizable")!.verdict).toBe("valid");
  });

  it("lists untriggered settings once the run is complete", async () => {
    const { session: other } = await openSmallSession();
    await other.edit({ do: "text", text: text.replace("keys: 2", "keys: 2, policy: { timeout: 1h }") });
    expect((await other.evaluate()).untriggered).toBeUndefined();
    await finish(other);
    expect((await other.evaluate()).untriggered).toEqual([
      { setting: "workload.policy.timeout", evidence: "never expired" },
    ]);
  });

  it("reports each metric with its unit", async () => {
    const { session: other } = await openSmallSession();
    await other.edit({ do: "text", text: `${text}metrics: [latency p99, elections]\n` });
    await finish(other);
    expect((await other.evaluate()).metrics).toEqual([
      ["latency p99", expect.any(Number), "ms"],
      ["elections", expect.any(Number), ""],
    ]);
  });

  it("rejects an invalid scenario and keeps the current run", async () => {
    const wrong = await session.open({
      file: "small.yaml",
      text: text.replace("program: raft", "program: rafd"),
    });
    expect(wrong.ok).toBe(false);
    expect((await session.evaluate()).done).toBe(true);
  });
});

describe("an injected fault", () => {
  it("reuses the prefix, matches a fresh run of the edited scenario, and can be undone and redone", async () => {
    const { session } = await openSmallSession();
    const { last: first, times } = await finish(session);
    const injected = await session.edit({
      do: "inject",
      atUs: 2_500_000,
      yaml: "{ pause: leader, for: 500ms }",
    });
    if (!injected.ok) throw new Error(injected.error[0]!.problem);
    const { keepRecords, faults, text: edited, canUndo, canRedo } = injected.value;
    expect(faults.at(-1)).toEqual({
      atUs: 2_500_000,
      text: "pause leader for 500ms",
      isManual: true,
      disabled: false,
      entry: faults.length - 1,
      yaml: "{ pause: leader, for: 500ms }",
    });
    expect([canUndo, canRedo]).toEqual([true, false]);
    expect(keepRecords).toBeGreaterThan(100);
    expect(times[keepRecords - 1] ?? 0).toBeLessThan(2_500_000);
    const { last: second, times: after } = await finish(session);
    expect(second.fingerprint).not.toBe(first.fingerprint);
    expect(second.fingerprint).toBe(fingerprintOf(edited));
    expect(keepRecords + after.length).toBe(second.events);
    const undone = await session.undo();
    expect([undone.canUndo, undone.canRedo]).toEqual([false, true]);
    expect((await finish(session)).last.fingerprint).toBe(first.fingerprint);
    await session.redo();
    expect((await finish(session)).last.fingerprint).toBe(second.fingerprint);
  });

  it("changes the file name in the replay command", async () => {
    const { session, info } = await openSmallSession();
    expect([info.fileName, info.command]).toEqual(["small.yaml", "npx lightcone run small.yaml --seed 7"]);
    const injected = await session.edit({ do: "inject", atUs: 1_000_000, yaml: "{ crash: n2 }" });
    if (!injected.ok) throw new Error(injected.error[0]!.problem);
    expect(injected.value.fileName).toBe("small.crash-n2-at-1-s.yaml");
    expect(injected.value.command).toBe("npx lightcone run small.crash-n2-at-1-s.yaml --seed 7");
  });

  it("gives each branch a distinct file name that is the same across formats", async () => {
    const { session } = await openSmallSession();
    for (const [name, stem] of [
      ["n1 | n2, n3", "small.n1-n2-n3.seed-7"],
      ["n1, n2 | n3", "small.n1-n2-n3-2.seed-7"],
    ] as const) {
      await session.show(0);
      const edited = await session.edit({ do: "inject", atUs: 1_000_000, yaml: "{ crash: n2 }" });
      if (!edited.ok) throw new Error(edited.error[0]!.problem);
      const info = await session.rename(edited.value.branch, name);
      expect(runName(info.fileName, info.seed)).toBe(stem);
      const files = await Promise.all(EXPORT_FORMATS.map((format) => session.exportRun(format)));
      for (const file of files) expect(file.name.startsWith(`${stem}.`), file.name).toBe(true);
    }
  });

  it("is rejected if invalid, leaving the run unchanged", async () => {
    const { session, info } = await openSmallSession();
    const { last } = await finish(session);
    for (const fault of ["{ crash: n9 }", "{ crsh: n1 }", "[", ""]) {
      const refused = await session.edit({ do: "inject", atUs: 1_000_000, yaml: fault });
      expect(refused.ok).toBe(false);
    }
    expect((await session.edit({ do: "inject", atUs: info.untilUs + 1, yaml: "{ crash: n1 }" })).ok).toBe(
      false,
    );
    expect((await session.frame({ event: last.events - 1 })).event).toBe(last.events - 1);
  });
});

describe("a parameter change", () => {
  it("keeps injected faults, updates the replay command, and can be undone", async () => {
    const { session } = await openSmallSession();
    const { last: first } = await finish(session);
    const alone = await session.edit({ do: "set", path: "loss", value: "0.2" });
    if (!alone.ok) throw new Error(alone.error[0]!.problem);
    expect(alone.value.command).toBe("npx lightcone run small.yaml --seed 7 --set loss=0.2");
    expect(alone.value.params[0]!.value).toBe("0.2");
    await session.undo();
    await session.edit({ do: "inject", atUs: 2_500_000, yaml: "{ pause: n2, for: 500ms }" });
    const both = await session.edit({ do: "set", path: "loss", value: "0.1" });
    if (!both.ok) throw new Error(both.error[0]!.problem);
    expect(both.value.faults.map((fault) => fault.isManual)).toEqual([false, true]);
    expect(both.value).toMatchObject({ isEdited: true, keepRecords: 0, set: [["loss", "0.1"]] });
    expect((await finish(session)).last.fingerprint).toBe(fingerprintOf(both.value.text));
    await session.undo();
    const undone = await session.undo();
    expect(undone).toMatchObject({ isEdited: false, set: [], canUndo: false });
    expect((await finish(session)).last.fingerprint).toBe(first.fingerprint);
  });

  it("is rejected if invalid, leaving the run unchanged", async () => {
    const { session } = await openSmallSession();
    const { last } = await finish(session);
    expect((await session.edit({ do: "set", path: "loss", value: "much" })).ok).toBe(false);
    expect((await session.edit({ do: "set", path: "no.such.path", value: "1" })).ok).toBe(false);
    expect((await session.evaluate()).done).toBe(true);
    expect((await session.frame({ event: last.events - 1 })).event).toBe(last.events - 1);
  });
});
