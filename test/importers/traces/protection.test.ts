/** Imports recordings of a stall in which the caller protects the stalled service. */
import { expect, it } from "vitest";
import { call, imported, importedSpans, toOtlp, traces, type Span } from "./recording.ts";

const request = (from: number, to: number, children: readonly Span[], error?: string): Span => ({
  service: "web",
  name: "home",
  from,
  to,
  children,
  ...(error !== undefined && { error }),
});
const answered = (t: number): Span => call("web", { service: "db", name: "get", from: t + 1, to: t + 21 });
const timedOut = (t: number): Span =>
  call("web", { service: "db", name: "get", from: t + 1, to: t + 501 }, { to: t + 500, error: "timeout" });
const served = (t: number): Span => request(t, t + 23, [answered(t)]);
const failed = (t: number, attempts: number): Span =>
  request(
    t,
    t + 510 * attempts,
    Array.from({ length: attempts }, (_, at) => timedOut(t + 510 * at)),
    "failed",
  );

/** The database stalls from 20 s to 23 s. */
const recording = (during: (t: number, index: number) => Span, untilMs = 23_000): Span[] =>
  traces(1_200, 20, (t, index) => (t > 20_000 && t < untilMs ? during(t, index) : served(t)));

it("assumes a circuit breaker if requests make no call for 10 s after failures", async () => {
  const { at, text } = await importedSpans(
    recording((t) => (t < 21_000 ? failed(t, 1) : request(t, t + 1, [], "open")), 31_000),
  );
  expect(at("services.web.policies.db.circuitBreaker.openDuration")).toBe("10s");
  expect(text).toMatch(/circuitBreaker: .* # assumed/);
});

it("assumes a retry budget if only some timeouts are retried", async () => {
  const { text, notes } = await importedSpans(recording((t, index) => failed(t, index % 5 === 0 ? 2 : 1)));
  expect(text).toMatch(/retryBudget: .* # assumed/);
  expect(notes).toContain("retried after only some timeouts");
});

it.each([1, 3])("assumes neither if every call makes %d attempts", async (attempts) => {
  const { text } = await importedSpans(recording((t) => failed(t, attempts)));
  expect(text).not.toMatch(/retryBudget|circuitBreaker/);
});

it("does not measure a rate if all clocks are set back together", async () => {
  const stepped = traces(1_200, 20, (t) => served(t < 40_000 ? t : t - 15_000));
  expect((await importedSpans(stepped)).text).toMatch(/rate: .* # assumed: .* set back/);
});

it("does not mistake the files of two replicas for a clock step", async () => {
  const [one, other] = [1, 2].map((seed) => toOtlp(traces(600, 10, served, seed)));
  const { notes } = await imported([one!, other!.replaceAll('"traceId":"t', '"traceId":"u')]);
  expect(notes).not.toContain("set back");
});
