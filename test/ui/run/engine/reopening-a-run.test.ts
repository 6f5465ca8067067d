import { readFileSync } from "node:fs";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { createSession, isPairInSync } from "../../../../src/session/index.ts";
import { closeRun, openRun, saveRun } from "../../../../src/ui/run/engine/run-controller.ts";
import { edit, renameBranch } from "../../../../src/ui/run/engine/run-edits.ts";
import { runNow } from "../../../../src/ui/run/state/run-store.ts";
import { showLessonRun } from "../../../../src/ui/views/common/lesson-run.ts";
import { editScenarioData } from "../../../../src/ui/views/editor/edit-data.ts";
import { reopenPair } from "../../../../src/ui/views/lesson/open-pair.ts";
import { FakeWorker } from "./fake-worker.ts";

vi.hoisted(() => {
  vi.stubGlobal("matchMedia", () => ({ matches: false, addEventListener() {} }));
  vi.stubGlobal("cancelAnimationFrame", () => {});
});
vi.stubGlobal("Worker", FakeWorker);

const CAP = { file: "cap.yaml", text: readFileSync("scenarios/pairs/cap.yaml", "utf8") };
const retitle = () => edit({ do: "set", path: "title", value: "Monday" });

beforeEach(async () => {
  closeRun();
  // These tests need no simulation, so those requests stay pending.
  const { advance: _, frame: __, ...session } = createSession(() => 0);
  FakeWorker.methods = session;
  await openRun({ ...CAP, set: [["partitionDuration", "200ms"]] });
});

afterAll(closeRun);

/** Calls `action` while the engine handles its next request named `method`. */
function during<T>(method: string, action: () => Promise<T>): Promise<T> {
  const { methods } = FakeWorker;
  return new Promise((resolve) => {
    const interrupted = (...args: never[]): unknown => {
      FakeWorker.methods = methods;
      queueMicrotask(() => resolve(action()));
      return methods[method]!(...args);
    };
    FakeWorker.methods = { ...methods, [method]: interrupted };
  });
}

for (const reopen of [reopenPair, showLessonRun]) {
  test.each(["save", "restore"])(`keeps an edit made during the %s of ${reopen.name}`, async (method) => {
    const [errors] = await Promise.all([during(method, retitle), reopen()]);
    expect(errors).toEqual([]);
    expect(runNow().info?.title).toBe("Monday");
  });

  test(`${reopen.name} does not replace a scenario that the user opens meanwhile`, async () => {
    await Promise.all([during("save", () => openRun({ ...CAP, file: "other.yaml" })), reopen()]);
    expect(runNow().info?.file).toBe("other.yaml");
  });
}

test("reopens a pair with an edit that is still pending", async () => {
  await Promise.all([retitle(), reopenPair()]);
  expect(runNow().info?.title).toBe("Monday");
  expect(isPairInSync(runNow().info)).toBe(true);
});

test("applies a rewrite of the text to the reopened run", async () => {
  const rewrite = () => editScenarioData((data) => ({ ...data, title: "Monday" }));
  await Promise.all([during("restore", rewrite), showLessonRun()]);
  expect(runNow().info?.title).toBe("Monday");
  expect(runNow().info?.questionWrittenFor).toBeUndefined();
});

test("renames the intended branch after reopening has renumbered it", async () => {
  await reopenPair();
  await retitle();
  const { branch } = runNow().info!;
  await Promise.all([during("restore", () => renameBranch(branch, "Mine")), reopenPair()]);
  const { branches, shown } = (await saveRun())!;
  expect(runNow().info?.branch).not.toBe(branch);
  expect(branches[shown - 1]?.name).toBe("Mine");
});

test("reports a waiting edit as not applied if another scenario opens", async () => {
  const leave = () => Promise.all([retitle(), openRun({ ...CAP, file: "other.yaml" })]);
  const [[errors]] = await Promise.all([during("restore", leave), reopenPair()]);
  expect(errors).toHaveLength(1);
  expect(runNow().info).toMatchObject({ file: "other.yaml", branch: 0 });
});
