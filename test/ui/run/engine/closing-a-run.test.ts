import { afterAll, beforeEach, expect, test, vi } from "vitest";
import type { Change } from "../../../../src/session/index.ts";
import {
  checkText,
  closeRun,
  compareWith,
  eventDetail,
  openRun,
  undo,
} from "../../../../src/ui/run/engine/run-controller.ts";
import { edit } from "../../../../src/ui/run/engine/run-edits.ts";
import { setStopped } from "../../../../src/ui/run/engine/pump.ts";
import { useNotices } from "../../../../src/ui/shared/notice/notice-store.ts";
import { seekEvent } from "../../../../src/ui/run/state/player.ts";
import { useRun } from "../../../../src/ui/run/state/run-store.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";
import { FakeWorker, type Methods } from "./fake-worker.ts";

vi.hoisted(() => {
  vi.stubGlobal("matchMedia", () => ({ matches: false, addEventListener() {} }));
  vi.stubGlobal("cancelAnimationFrame", () => {});
});
vi.stubGlobal("Worker", FakeWorker);

const source = { file: "run.yaml", text: "" };
const records = Array.from({ length: 10 }, (_, index) => ({ timeUs: index * 10, node: 0 }));

/** Worker methods that open and compute a short run immediately, but never respond to a frame request. */
const withoutFrames: Methods = {
  open: () => ({ ok: true, value: infoOf(["n1", "n2"]) }),
  advance: () => ({
    columns: chunkOf(records),
    notes: [],
    history: [],
    violations: [],
    computedUs: 100,
    done: true,
    fingerprint: "f",
  }),
  evaluateOrDefer: () => ({ verdicts: [] }),
};
const whole: Methods = { ...withoutFrames, frame: ({ event }: { event: number }) => ({ event, nodes: [] }) };

beforeEach(() => {
  closeRun();
  FakeWorker.started = [];
});

afterAll(closeRun);

const worker = (): FakeWorker => FakeWorker.started.at(-1)!;

test("requests frames for a new run after closing one with a pending frame request", async () => {
  FakeWorker.methods = withoutFrames;
  await openRun(source);
  await vi.waitFor(() => expect(worker().asked).toContain("evaluateOrDefer"));
  seekEvent(5);
  expect(worker().asked).toContain("frame");
  closeRun();

  FakeWorker.methods = whole;
  await openRun(source);
  await vi.waitFor(() => expect(useRun.getState().done).toBe(true));
  seekEvent(3);
  await vi.waitFor(() => expect(useRun.getState().frame?.event).toBe(3));
  expect(FakeWorker.started).toHaveLength(2);
});

test("evaluates a deferred run in a second worker, and still serves frames", async () => {
  const deferring: Methods = { ...whole, evaluateOrDefer: () => ({ deferred: {} }) };
  // The second worker never responds to `evaluateDeferred`.
  FakeWorker.methods = deferring;
  await openRun(source);
  await vi.waitFor(() => expect(FakeWorker.started[1]?.asked).toContain("evaluateDeferred"));
  seekEvent(3);
  await vi.waitFor(() => expect(useRun.getState().frame?.event).toBe(3));
  expect(useRun.getState().report).toBeUndefined();
  const abandoned = FakeWorker.started[1]!;
  closeRun();
  expect(abandoned.isTerminated).toBe(true);

  FakeWorker.methods = { ...deferring, evaluateDeferred: () => ({ verdict: "valid" }) };
  await openRun(source);
  await vi.waitFor(() => expect(useRun.getState().report).toEqual({ verdict: "valid" }));
  expect(FakeWorker.started.map((one) => one.asked.includes("evaluateDeferred"))).toEqual([
    false,
    true,
    false,
    true,
  ]);
});

test("terminates a deferred evaluation that the user stops, and restarts it on request", async () => {
  FakeWorker.methods = { ...whole, evaluateOrDefer: () => ({ deferred: {} }) };
  await openRun(source);
  await vi.waitFor(() => expect(worker().asked).toContain("evaluateDeferred"));
  setStopped(true);
  expect(FakeWorker.started.map((one) => one.isTerminated)).toEqual([false, true]);

  FakeWorker.methods = { ...FakeWorker.methods, evaluateDeferred: () => ({ verdict: "valid" }) };
  setStopped(false);
  await vi.waitFor(() => expect(useRun.getState().report).toEqual({ verdict: "valid" }));
  expect(FakeWorker.started[0]!.asked).not.toContain("evaluate");
});

test("computes a new run after closing one during an edit", async () => {
  FakeWorker.methods = whole;
  await openRun(source);
  const edited = edit({ do: "inject", atUs: 0, yaml: "crash: n1" });
  closeRun();
  expect(await edited).toMatchObject([{ problem: "the run was closed before the edit was applied" }]);
  await openRun(source);
  await vi.waitFor(() => expect(useRun.getState().done).toBe(true));
});

test("rejects a fault at the end of a run with a notice that offers a longer run", async () => {
  const changes: unknown[] = [];
  const untilUs = 1_000_000;
  FakeWorker.methods = {
    ...whole,
    open: () => ({ ok: true, value: infoOf(["n1"], { untilUs }) }),
    save: () => ({}),
    edit: (change: Change) => {
      changes.push(change);
      return { ok: true, value: infoOf(["n1"], { untilUs: 2 * untilUs }) };
    },
  };
  await openRun(source);
  const fault = { do: "inject", atUs: untilUs, yaml: "crash: n1" } as const;
  expect(await edit(fault)).toEqual([]);
  expect(changes).toEqual([]);
  const offer = useNotices.getState().notices.at(-1)!;
  expect(offer.text).toContain("The run ends here, at 1 s");
  offer.action!.run();
  await vi.waitFor(() => expect(changes).toEqual([{ do: "set", path: "run.until", value: "2s" }, fault]));
});

test("settles pending requests when the engine crashes, and restarts it only on open", async () => {
  FakeWorker.methods = whole;
  await openRun(source);
  const detail = eventDetail(1);
  worker().crash("out of memory");
  expect(await detail).toBeUndefined();
  expect(useRun.getState().bug?.message).toBe("out of memory");
  expect(await eventDetail(2)).toBeUndefined();
  expect(FakeWorker.started).toHaveLength(1);
  expect(await openRun(source)).toBe(true);
  expect(useRun.getState().phase).toBe("ready");
});

/** Shows a computed run and starts opening another scenario. Returns a function that delivers the engine's response. */
async function startReplacing(): Promise<(response: unknown) => Promise<boolean>> {
  FakeWorker.methods = whole;
  await openRun(source);
  await vi.waitFor(() => expect(useRun.getState().report).toBeDefined());
  let respond: (response: unknown) => void;
  FakeWorker.methods = {
    ...whole,
    open: () => new Promise((resolve) => (respond = resolve)),
    event: (index: number) => ({ index }),
    check: () => [],
  };
  worker().asked.length = 0;
  const opened = openRun(source);
  return (response) => {
    respond(response);
    return opened;
  };
}

test.each([
  ["event", () => eventDetail(1)],
  ["edit", () => edit({ do: "inject", atUs: 0, yaml: "crash: n1" })],
  ["undo", undo],
  ["info", () => Promise.resolve(compareWith(1))],
])(
  "drops an %s request for a scenario that is being replaced, and computes the new one",
  async (name, request) => {
    const respond = await startReplacing();
    const requested = request();
    expect(await respond({ ok: true, value: infoOf(["n1"]) })).toBe(true);
    expect(worker().asked).not.toContain(name);
    await requested;
    await vi.waitFor(() => expect(useRun.getState().done).toBe(true));
    expect(worker().asked).not.toContain(name);
  },
);

test("shows a frame of the new scenario if a frame of the old one was requested during the replacement", async () => {
  const respond = await startReplacing();
  seekEvent(5);
  expect(worker().asked).toEqual(["open"]);
  await respond({ ok: true, value: infoOf(["n1"]) });
  await vi.waitFor(() => expect(useRun.getState().frame).toBeDefined());
});

test("responds to requests for the old scenario if the new one is rejected", async () => {
  const respond = await startReplacing();
  const detail = eventDetail(1);
  expect(await checkText("")).toEqual([]);
  expect(await respond({ ok: false, error: [] })).toBe(false);
  expect(await detail).toEqual({ index: 1 });
});
