import { describe, expect, it } from "vitest";
import { cancelAfter, retryAfter, simulate } from "./harness.ts";

const WORK = "{ serviceTime: 10ms, readOnly: false }";
const others = `b: { concurrency: 9, endpoints: { one: ${WORK}, two: ${WORK}, undoOne: ${WORK}, undoTwo: ${WORK}, long: { serviceTime: 100ms }, fails: { serviceTime: 10ms, errorRate: 100% } } }`;
const ONE = "{ call: b.one, compensate: b.undoOne }";
const TWO = "{ call: b.two, compensate: b.undoTwo }";
const FAILS = "{ call: b.fails, compensate: b.undoTwo }";
const TIMES_OUT = "{ call: b.long, policy: { timeout: 20ms }, compensate: b.undoTwo }";
const CANNOT_UNDO = "{ call: b.two, compensate: b.fails }";

const saga = (steps: readonly string[], options = ""): string =>
  `{ saga: order, steps: [${steps.join()}], ${options} }`;
const serve = (step: string, options = ""): string => `concurrency: 9, ${options} endpoints: { go: ${step} }`;
const names = (received: readonly string[]): string => received.map((line) => line.split(" ")[0]).join(" ");

describe("an orchestrated saga", () => {
  it.each([
    ["completes", saga([ONE, TWO]), "one two", "ok 20"],
    [
      "compensates in reverse order",
      saga([ONE, TWO, "b.fails"]),
      "one two fails undoTwo undoOne",
      "info 50 compensated",
    ],
    [
      "skips steps without a compensation",
      saga([ONE, "b.two", "b.fails"]),
      "one two fails undoOne",
      "info 40 compensated",
    ],
    ["fails definitely if nothing took effect", saga([FAILS]), "fails", "fail 10 compensated"],
    [
      "compensates a step that may have taken effect",
      saga([TIMES_OUT]),
      "long undoTwo",
      "info 30 compensated",
    ],
    [
      "compensates the failed step with `compensateFailedStep: always`",
      saga([FAILS], "compensateFailedStep: always"),
      "fails undoTwo",
      "info 20 compensated",
    ],
    [
      "does not compensate the failed step with `compensateFailedStep: never`",
      saga([TIMES_OUT], "compensateFailedStep: never"),
      "long",
      "info 20 compensated",
    ],
    [
      "can continue after a failed compensation",
      saga([ONE, CANNOT_UNDO, FAILS], "onCompensationFailure: continue"),
      "one two fails fails undoOne",
      "info 50 compensated",
    ],
    [
      "can stop at a failed compensation",
      saga([ONE, CANNOT_UNDO, FAILS], "onCompensationFailure: stop"),
      "one two fails fails",
      "info 40 compensated",
    ],
    [
      "compensates a timed-out step even if an unrelated branch fails definitely",
      `{ parallel: [{ call: b.fails, optional: true }, [{ serviceTime: 1ms }, ${saga([TIMES_OUT])}]] }`,
      "fails long undoTwo",
      "info 31 compensated",
    ],
    [
      "does not compensate a definitely failed step when an unrelated branch writes",
      `{ parallel: [${saga([FAILS])}, [{ serviceTime: 1ms }, b.one]] }`,
      "fails one",
      "info 10 compensated",
    ],
    [
      "compensates a step only after all of its branches have ended",
      saga(["{ parallel: [b.fails, [{ serviceTime: 11ms }, b.two]], compensate: b.undoTwo }"]),
      "fails two undoTwo",
      "info 31 compensated",
    ],
    [
      "can be the fallback of a step with a cache",
      `{ call: b.fails, cache: 1s, fallback: ${saga([ONE])} }`,
      "fails one",
      "ok 20",
    ],
  ])("%s", (_what, step, calls, response) => {
    const { received, responses, leaks } = simulate({ s: serve(step), others });
    expect([names(received("b")), responses, leaks]).toEqual([calls, [response], []]);
  });

  it("retries a compensation at `retryInterval` until it succeeds", () => {
    const { received, stateOf } = simulate({
      s: `policy: { timeout: 20ms }, ${serve(saga([ONE, "broken"], "retryInterval: 50ms"))}`,
      others,
      faults: "{ at: 12ms, crash: b, for: 100ms }",
    });
    expect(received("b")).toEqual(["one 0-10", "undoOne 155-165"]);
    expect(stateOf()).toMatchObject({ compensations: 1, failedCompensations: 2, compensatedSagas: 1 });
  });

  it("syncs its log before each step and at the end", () => {
    const responses = [true, false].flatMap(
      (durable) =>
        simulate({
          s: serve(saga([ONE, TWO], `durable: ${durable}`), "disk: { fsyncLatency: 1ms },"),
          others,
        }).responses,
    );
    expect(responses).toEqual(["ok 23", "ok 21"]);
  });

  it.each([
    ["repeats the interrupted step", [ONE, TWO], "", 15, "one two two"],
    ["continues to compensate", [ONE, TWO, "b.fails"], "", 35, "one two fails undoTwo undoTwo undoOne"],
    [
      "compensates the interrupted step if it then fails",
      [ONE, FAILS],
      "",
      15,
      "one fails fails undoTwo undoOne",
    ],
    ["is lost unless it is durable", [ONE, TWO, "b.fails"], "durable: false", 15, "one two"],
  ])("after a crash %s", (_what, steps, options, ms, calls) => {
    const { received, leaks } = simulate({
      s: serve(saga(steps, options)),
      others,
      faults: `{ at: ${ms}ms, crash: s, for: 20ms }`,
    });
    expect([names(received("b")), leaks]).toEqual([calls, []]);
  });

  it("takes a slot when it resumes after a crash, so that a new request must wait", () => {
    const { received, leaks } = simulate({
      s: `concurrency: 1, endpoints: { go: ${saga(["slow"])}, other: fast }`,
      requests: ["0 go", "50 other"],
      faults: "{ at: 10ms, crash: s, for: 10ms }",
    });
    expect([received("fast"), leaks]).toEqual([["write 120-130"], []]);
  });

  it.each([cancelAfter(15), "{ timeout: 15ms, propagateDeadline: true }"])(
    "finishes despite %s",
    (policy) => {
      const { received } = simulate({
        s: serve(saga([ONE, TWO, "b.fails"]), "cancellable: true,"),
        others,
        policy,
      });
      expect(names(received("b"))).toBe("one two fails undoTwo undoOne");
    },
  );

  it("runs once, and returns the same outcome to a retry", () => {
    const run = (steps: readonly string[], ms: number) =>
      simulate({ s: serve(saga(steps)), others, policy: retryAfter(ms) });
    expect(run([ONE, TWO], 15).received("s")).toEqual(["go 0-20", "go 16-20"]);
    expect(run([ONE, FAILS], 25).received("s")).toEqual(["go 0-30 compensated", "go 26-30 compensated"]);
  });

  describe("with idempotent participants", () => {
    const stock = (reserve: string, release = reserve): string =>
      `stock: { concurrency: 9, endpoints: { reserve: { update: db, add: -1, idempotent: true, ${reserve} }, release: { update: db, idempotent: true, ${release} } } }`;
    const s = (policy: string): string =>
      `endpoints: { get: db.read, go: ${saga([`{ call: stock.reserve, policy: ${policy}, compensate: stock.release }`, "broken"])} }`;

    it("applies a step only once when the saga resumes after a crash", () => {
      const { values } = simulate({
        s: s("{}"),
        others: stock("steps: { serviceTime: 10ms }"),
        requests: ["0 go", "500 get"],
        faults: "{ at: 5ms, crash: s, for: 10ms }",
      });
      expect(values).toEqual([0]);
    });

    it("does nothing if the compensation overtakes its step", () => {
      const { values, received } = simulate({
        s: s("{ timeout: 20ms }"),
        others: stock(""),
        requests: ["1 go", "500 get"],
        faults: "{ at: 0ms, slow-link: [s, stock], add: 100ms, for: 5ms }",
        network: "latency: 0, fifo: false",
      });
      expect([received("stock"), values]).toEqual([["release 21-21", "reserve 101-101"], [null]]);
    });

    it("compensates a repeated step", () => {
      const { received } = simulate({ s: s("{}"), others: stock("repeat: 2") });
      expect(names(received("db"))).toBe("read write read write read write read write");
    });
  });
});
