import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Change } from "../../../src/session/index.ts";
import {
  applyValidEdit,
  finish,
  fingerprintOf,
  collectBranchData,
  openSmallSession,
  smallText,
} from "../small-run.ts";
import { scaledRuns } from "../../thorough.ts";

const pauseAt = (atUs: number, node = "n2"): Change => ({
  do: "inject",
  atUs,
  yaml: `{ pause: ${node}, for: 500ms }`,
});

describe("branches", () => {
  it("preserve the original run", async () => {
    const { session } = await openSmallSession();
    const { last: main } = await finish(session);
    const info = await applyValidEdit(session, pauseAt(2_500_000));
    expect(info.branches.map(({ name, parent, divergeUs }) => [name, parent, divergeUs])).toEqual([
      ["main", undefined, 0],
      ["pause n2 for 500 ms at 2.5 s", 0, 2_500_000],
    ]);
    expect(info.branches[0]).toMatchObject({ done: true, fingerprint: main.fingerprint });
    await finish(session);
    const back = await session.show(0);
    expect([back.branch, back.keepFrom, back.keepRecords]).toEqual([0, 0, main.events]);
    expect((await finish(session)).last.fingerprint).toBe(main.fingerprint);
  });

  it("are amended by another change to the same item, and undo steps through each version", async () => {
    const { session } = await openSmallSession();
    await applyValidEdit(session, pauseAt(2_500_000));
    await applyValidEdit(session, { do: "fault-time", fault: 1, atUs: 2_000_000 });
    const moved = await applyValidEdit(session, {
      do: "fault-text",
      fault: 1,
      yaml: "{ crash: n3, for: 1s }",
    });
    expect(moved.branches.map(({ name }) => name)).toEqual(["main", "crash n3 for 1 s at 2 s"]);
    expect(moved.faults[1]).toMatchObject({ atUs: 2_000_000, text: "crash n3 for 1s", isManual: true });
    expect((await finish(session)).last.fingerprint).toBe(fingerprintOf(moved.text));
    const names = [];
    for (let at = 0; at < 3; at++) {
      const info = await session.undo();
      names.push(info.branches.find(({ id }) => id === info.branch)!.name);
    }
    expect(names).toEqual(["pause n2 for 500 ms at 2 s", "pause n2 for 500 ms at 2.5 s", "main"]);
    for (let at = 0; at < 3; at++) await session.redo();
    expect((await session.redo()).text).toBe(moved.text);
  });

  it("fork a child branch for a change to a different item", async () => {
    const { session } = await openSmallSession();
    await applyValidEdit(session, pauseAt(2_500_000));
    await applyValidEdit(session, { do: "set", path: "loss", value: "0.1" });
    const info = await applyValidEdit(session, { do: "set", path: "loss", value: "0.2" });
    expect(info.branches.map(({ name, parent }) => [name, parent])).toEqual([
      ["main", undefined],
      ["pause n2 for 500 ms at 2.5 s", 0],
      ["loss: 0.2", 1],
    ]);
    const removed = await session.remove(1);
    expect([removed.branch, removed.branches.length]).toEqual([0, 1]);
  });

  it("can change the seed, and disable or delete faults", async () => {
    const { session } = await openSmallSession();
    const other = await applyValidEdit(session, { do: "seed", seed: "8" });
    expect(other.command).toBe("npx lightcone run small.yaml --seed 8");
    expect((await finish(session)).last.fingerprint).toBe(fingerprintOf(smallText, "8"));
    await session.show(0);
    const muted = await applyValidEdit(session, { do: "fault-mute", fault: 0, muted: true });
    expect(muted.faults).toMatchObject([{ disabled: true, entry: 0 }]);
    const withoutFault = (await finish(session)).last.fingerprint;
    await session.show(0);
    const deleted = await applyValidEdit(session, { do: "fault-delete", fault: 0 });
    expect(deleted.faults).toEqual([]);
    expect((await finish(session)).last.fingerprint).toBe(withoutFault);
  });

  it("apply the settings of a variant as one named branch, which survives saving", async () => {
    const { session } = await openSmallSession();
    const set = [
      ["network.loss", "0.1"],
      ["run.until", "3s"],
    ] as const;
    const info = await applyValidEdit(session, { do: "variant", name: "Lossy", set });
    expect([info.branches.map(({ name }) => name), info.set, info.isEdited]).toEqual([
      ["main", "Lossy"],
      set,
      false,
    ]);
    const again = (await openSmallSession()).session;
    expect(await again.restore(await session.save())).toMatchObject({
      ok: true,
      value: { text: info.text, set },
    });
  });

  it("reuse their common prefix, which combines with the new records to equal a fresh run", async () => {
    const { session, info } = await openSmallSession();
    const main = await collectBranchData(session, info);
    const branch = await applyValidEdit(session, pauseAt(2_500_000));
    expect(branch.keepRecords).toBeGreaterThan(500);
    const branchData = await collectBranchData(session, branch, main);
    const fresh = (await openSmallSession()).session;
    const opened = await fresh.open({ file: "small.yaml", text: branch.text, seed: "7" });
    if (!opened.ok) throw new Error(opened.error[0]!.problem);
    expect(branchData).toEqual(await collectBranchData(fresh, opened.value));
  });

  it("keep consecutive deletions of the same fault index separate", async () => {
    const { session } = await openSmallSession();
    await applyValidEdit(session, pauseAt(2_500_000));
    await applyValidEdit(session, { do: "fault-delete", fault: 0 });
    await applyValidEdit(session, { do: "fault-delete", fault: 0 });
    const { last } = await finish(session);
    const saved = await session.save();
    expect(saved.branches.length).toBe(3);
    const again = (await openSmallSession()).session;
    expect((await again.restore(saved)).ok).toBe(true);
    expect((await finish(again)).last.fingerprint).toBe(last.fingerprint);
  });

  it("keep a custom name when amended, and are removed together with their earlier versions", async () => {
    const { session } = await openSmallSession();
    const { branch } = await applyValidEdit(session, pauseAt(2_500_000));
    await session.rename(branch, "my idea");
    const moved = await applyValidEdit(session, { do: "fault-time", fault: 1, atUs: 2_000_000 });
    expect(moved.branches.map(({ name }) => name)).toEqual(["main", "my idea"]);
    const back = await session.undo();
    expect(back.branches.length).toBe(3);
    const left = await session.remove(moved.branch);
    expect(left.branches.map(({ id }) => id)).toEqual([0, branch]);
    const main = await session.show(0);
    expect(main.branches.map(({ id }) => id)).toEqual([0, branch]);
  });

  it("are removed when their change is reverted, and are not created by a no-op change", async () => {
    const { session, info } = await openSmallSession();
    await applyValidEdit(session, { do: "text", text: smallText.replace("clients: 2", "clients: 3") });
    const back = await applyValidEdit(session, { do: "text", text: smallText });
    expect([back.branch, back.branches.length]).toEqual([0, 1]);
    expect((await session.redo()).text).toContain("clients: 3");
    await session.show(0);
    expect((await applyValidEdit(session, { do: "seed", seed: "7" })).branch).toBe(0);
    expect((await session.info(0)).text).toBe(info.text);
  });

  it("can be amended a hundred times", async () => {
    const { session } = await openSmallSession();
    await applyValidEdit(session, { do: "set", path: "loss", value: "0.3" });
    for (let at = 0; at < 100; at++)
      await applyValidEdit(session, { do: "set", path: "loss", value: `${at / 500}` });
    expect((await session.info(0)).branches.length).toBe(2);
    expect((await session.undo()).branch).toBe(100);
  });

  it("respond identically after being evicted from memory", async () => {
    const { session } = await openSmallSession(100);
    const { last: main } = await finish(session);
    const frame = await session.frame({ event: 700, hash: true });
    const report = await session.evaluate();
    for (const seed of ["8", "9", "10"]) {
      await session.show(0);
      await applyValidEdit(session, { do: "seed", seed });
      await finish(session);
    }
    expect(await session.frame({ event: 700, hash: true, branch: 0 })).toEqual(frame);
    expect(await session.evaluate(0)).toEqual(report);
    expect((await session.divergence(1, 2))!.event).toBeLessThan(100);
    const info = await session.show(0);
    expect([info.keepRecords, info.branches[0]!.fingerprint]).toEqual([main.events, main.fingerprint]);
    expect((await finish(session)).records).toBe(0);
  });

  it("reject an invalid change and stay unchanged", async () => {
    const { session, info } = await openSmallSession();
    const wrong: Change[] = [
      { do: "fault-time", fault: 7, atUs: 1 },
      { do: "fault-text", fault: 0, yaml: "{ crash: n9 }" },
      { do: "seed", seed: "" },
      { do: "seed", seed: "a\nb" },
      { do: "text", text: "lightcone: 2" },
    ];
    for (const change of wrong) expect((await session.edit(change)).ok).toBe(false);
    expect((await session.info(0)).text).toBe(info.text);
    expect((await session.info(0)).branches.length).toBe(1);
  });

  it("diverge at the fault that only one of them has", async () => {
    const { session } = await openSmallSession();
    await finish(session);
    const info = await applyValidEdit(session, pauseAt(2_500_000));
    expect(await session.divergence(0, info.branch)).toBeUndefined();
    await finish(session);
    const partitioned = (await session.divergence(0, info.branch))!;
    expect(partitioned.timeUs).toBeLessThanOrEqual(2_500_000);
    expect(partitioned.b).toBe("pause n2 for 500ms");
    expect(partitioned.a).not.toBe(partitioned.b);
    expect(await session.divergence(0, 0)).toBeUndefined();
    const same = await applyValidEdit(session, {
      do: "text",
      text: info.text.replace("small cluster", "cluster"),
    });
    await finish(session);
    expect(await session.divergence(info.branch, same.branch)).toBeUndefined();
  });
});

describe("a saved branch tree", () => {
  it("restores the same names, branches and runs", async () => {
    const change = fc.oneof(
      fc.record({ atUs: fc.integer({ min: 0, max: 3_999_999 }) }).map(({ atUs }) => pauseAt(atUs)),
      fc.integer({ min: 0, max: 30 }).map((loss): Change => ({
        do: "set",
        path: "loss",
        value: `${loss / 100}`,
      })),
      fc.integer({ min: 1, max: 9 }).map((seed): Change => ({ do: "seed", seed: `${seed}` })),
      fc
        .record({ fault: fc.nat(2), muted: fc.boolean() })
        .map((fields): Change => ({ do: "fault-mute", ...fields })),
      fc.record({ fault: fc.nat(2) }).map((fields): Change => ({ do: "fault-delete", ...fields })),
      fc
        .record({ fault: fc.nat(2), atUs: fc.integer({ min: 0, max: 3_999_999 }) })
        .map((fields): Change => ({ do: "fault-time", ...fields })),
      fc
        .record({ fault: fc.nat(2) })
        .map((fields): Change => ({ do: "fault-text", yaml: "{ isolate: n3, for: 100ms }", ...fields })),
      fc.constant<Change>({ do: "text", text: smallText.replace("clients: 2", "clients: 3") }),
    );
    const steps = fc.array(fc.tuple(fc.nat(5), change), { minLength: 1, maxLength: 7 });
    await fc.assert(
      fc.property(steps, async (plan) => {
        const { session } = await openSmallSession();
        for (const [from, step] of plan) {
          const { branches } = await session.info(0);
          await session.show(branches[from % branches.length]!.id);
          await session.edit(step);
        }
        const saved = JSON.parse(JSON.stringify(await session.save())) as Awaited<
          ReturnType<typeof session.save>
        >;
        const { last } = await finish(session);
        const again = (await openSmallSession()).session;
        const restored = await again.restore(saved);
        if (!restored.ok) throw new Error(restored.error[0]!.problem);
        expect(await again.save()).toEqual(saved);
        expect((await finish(again)).last.fingerprint).toBe(last.fingerprint);
      }),
      { numRuns: scaledRuns(12) },
    );
  });

  it("warns about a different engine version and rejects invalid changes", async () => {
    const { session } = await openSmallSession();
    const saved = await session.save();
    const change: Change = { do: "set", path: "network.loss", value: "0.1" };
    const many = { name: "many", parent: 0, changes: Array.from({ length: 1_001 }, () => change) };
    expect(await session.restore({ ...saved, branches: [many], shown: 0 })).toMatchObject({
      error: [{ problem: expect.stringContaining("too many changes to restore") }],
    });
    const other = await session.restore({ ...saved, engine: "lightcone/0.0.1" });
    expect(other.ok && other.value.notice).toContain("lightcone/0.0.1");
    const broken = [{ name: "b", parent: 0, changes: [{ do: "fault-time", fault: 9, atUs: 1 } as const] }];
    expect((await session.restore({ ...saved, branches: broken })).ok).toBe(false);
    expect((await session.restore({ ...saved, seed: "a\nb" })).ok).toBe(false);
  });
});

describe("text from the editor", () => {
  const typed = (text: string): Change => ({ do: "text", text, usesFileSeed: true });
  const other = "lightcone: 2\ntitle: Other\ncluster: { nodes: 3, program: abd }\nrun: { until: 1s }\n";

  it("keeps the chosen seed and the lesson through an ordinary edit", async () => {
    const { session } = await openSmallSession();
    const info = await applyValidEdit(session, typed(smallText.replace("A small cluster", "Renamed")));
    expect([info.seed, info.isLessonDetached]).toEqual(["7", undefined]);
  });

  it("uses a seed that is changed in the text", async () => {
    const { session } = await openSmallSession();
    expect((await applyValidEdit(session, typed(`${smallText}seed: 9\n`))).seed).toBe("9");
  });

  it("uses the default seed of a different scenario and detaches the lesson, until undo", async () => {
    const { session } = await openSmallSession();
    const info = await applyValidEdit(session, typed(other));
    expect([info.seed, info.isLessonDetached]).toEqual(["1", true]);
    const back = await session.undo();
    expect([back.seed, back.isLessonDetached]).toEqual(["7", undefined]);
  });
});
