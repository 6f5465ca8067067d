/** Imports generated programs with branches and failures. A scenario must be valid, and either right or marked as assumed. */
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { call, importedSpans, traces, type Span } from "./recording.ts";

type Statement =
  | { readonly kind: "fail"; readonly rate: number }
  | { readonly kind: "return"; readonly rate: number }
  | {
      readonly kind: "call";
      readonly target: string;
      readonly probability: number;
      readonly repeat: number;
      readonly onFailure: "fail" | "ignore" | "compensate" | "fall back" | "return";
      readonly other: string;
    };

const TARGETS = ["a", "b", "c", "d", "e", "f"];
const REQUESTS = 2_000;
/** The seeds after the first 30 have found errors. */
const SEEDS = [
  ...Array.from({ length: 30 }, (_, seed) => seed),
  54,
  59,
  79,
  83,
  92,
  116,
  140,
  194,
  203,
  230,
  242,
  289,
];

function generate(seed: number) {
  const random = seedrandom(String(seed));
  const pick = <T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  const errorRates = new Map(TARGETS.map((target) => [target, pick(0, 0, 0.1, 0.3)]));
  const statements = Array.from({ length: pick(2, 3, 4) }, (): Statement => {
    const kind = pick("call", "call", "call", "call", "fail", "return" as const);
    if (kind !== "call") return { kind, rate: pick(0.1, 0.3) };
    return {
      kind: "call",
      target: pick(...TARGETS),
      probability: pick(1, 1, 0.4),
      repeat: pick(1, 1, 1, 3),
      onFailure: pick("fail", "fail", "ignore", "compensate", "fall back", "return"),
      other: pick(...TARGETS),
    };
  });
  return { errorRates, statements };
}

function execute(
  { errorRates, statements }: ReturnType<typeof generate>,
  from: number,
  random: () => number,
): Span {
  const children: Span[] = [];
  const nowOf = (): number => from + 2 + 14 * children.length;
  const succeeds = (service: string): boolean => {
    const failure = random() < errorRates.get(service)! ? { error: "failed" } : {};
    children.push(
      call("web", { service, name: "get", from: nowOf() + 1, to: nowOf() + 11, ...failure }, failure),
    );
    return failure.error === undefined;
  };
  const run = (): boolean => {
    for (const statement of statements) {
      if (statement.kind !== "call") {
        if (random() < statement.rate) return statement.kind === "return";
        continue;
      }
      const { target, probability, repeat, onFailure, other } = statement;
      for (let left = random() < probability ? repeat : 0; left > 0; left--) {
        if (succeeds(target) || onFailure === "ignore") continue;
        if (onFailure === "fall back" && succeeds(other)) continue;
        if (onFailure === "compensate") succeeds(other);
        return onFailure === "return";
      }
    }
    return true;
  };
  const isOk = run();
  return { service: "web", name: "home", from, to: nowOf(), children, ...(!isOk && { error: "failed" }) };
}

it.each(SEEDS)(
  "program %i keeps the load on each service and the error rate, or is marked as assumed",
  async (seed) => {
    const program = generate(seed);
    const roots = traces(REQUESTS, 40, (t, _, random) => execute(program, t, random), seed + 1);
    const { text, scenario } = await importedSpans(roots);
    if (!/home:.* # measured/.test(text)) return void expect(text).toMatch(/home:.* # assumed/);
    const run = createRun(scenario, { recordsCalls: true });
    while (run.advance() === "running");
    const totals = new Map(run.result().endpoints!.map((one) => [one.service, one]));
    const { requests, errors } = totals.get("web")!;
    const context = `${JSON.stringify(program.statements)}\n${JSON.stringify([...program.errorRates])}\n${text}`;
    expect(
      Math.abs(errors / requests - roots.filter(({ error }) => error).length / REQUESTS),
      context,
    ).toBeLessThan(0.05);
    const called = roots.flatMap(({ children }) => children!.map((client) => client.children![0]!.service));
    for (const [service, { length }] of Map.groupBy(called, (one) => one)) {
      const difference = Math.abs(totals.get(service)!.requests / requests - length / REQUESTS);
      expect(difference, `${service}: ${context}`).toBeLessThan(0.03 + (0.07 * length) / REQUESTS);
    }
  },
);
