import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { createRun, parseScenario, untriggeredSettings, warningsOf } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { simulate, textOf, type Setup } from "./scenario.ts";

const SHOP = "replicas: 2, concurrency: 10, serviceTime: 10ms";
const USERS = "calls: shop, rate: 10/s, arrivals: constant";
const BREAK = "{ at: 20s, reconfigure: shop, to: { errorRate: 100% } }";
const REPAIR = "{ reconfigure: shop, to: { errorRate: 0% } }";
const IS_DOWN = "when: metric(availability) < 40%";

const setupOf = (rule: string, setup: Partial<Setup>): Setup => ({
  shop: SHOP,
  users: USERS,
  faults: BREAK,
  until: "120s",
  rules: `guard: { ${rule} }`,
  ...setup,
});

function run(rule: string, setup: Partial<Setup> = {}) {
  const { notes, metrics } = simulate(setupOf(rule, setup));
  const decisions = notes("decision").filter(({ node }) => node === "guard1");
  const triggers = decisions.filter(({ text }) => text.startsWith("triggers")).map(({ at }) => at);
  return { metrics, decisions, triggers, faults: notes("fault").map(({ at, text }) => `${at} ${text}`) };
}

describe("a rule", () => {
  it.each([
    ["", 30],
    // Of the 30 s before 40 s, 10 s were healthy.
    ["window: 30s,", 40],
    ["window: 10s, interval: 1s,", 27],
    ["for: 20s,", 50],
  ])("with %s triggers at %i s", (keys, at) => {
    const rule = `when: metric(availability) < 35%, ${keys} do: ${REPAIR}`;
    expect(run(rule).triggers).toEqual([at]);
  });

  it("acts after its delay, and states its inputs", () => {
    const { decisions, metrics } = run(`${IS_DOWN}, delay: 1min, do: ${REPAIR}`, {
      metrics: ["operations-fail", "rule-triggers of guard"],
    });
    expect(decisions.map(({ at, text }) => `${at} ${text}`)).toEqual([
      "30 triggers, and will act in 60s: availability is 0%",
    ]);
    // Requests fail from 20 s to 90 s.
    expect(metrics).toEqual([700, 1]);
  });

  it("triggers once per episode, unless it has a repeatInterval", () => {
    const useless = "do: { restart: shop1 }";
    expect(run(`${IS_DOWN}, ${useless}`).triggers).toEqual([30]);
    expect(run(`${IS_DOWN}, repeatInterval: 25s, ${useless}`).triggers).toEqual([30, 60, 90, 120]);
    const faults = `${BREAK}, ${BREAK.replace("20s", "70s")}`;
    expect(run(`${IS_DOWN}, do: ${REPAIR}`, { faults }).triggers).toEqual([30, 80]);
  });

  it.each([
    ["metric(goodput) == 10/s", {}],
    ["metric(latency p99) > 10ms and metric(latency mean) < 20ms", {}],
    ["metric(server-requests of shop) == 100", {}],
    ["metric(server-latency mean of shop) == 10ms", {}],
    ["metric(call-rate edge users->shop) == 10/s", {}],
    ["metric(call-errors) == 0", {}],
    // 10/s × 10 ms on 20 slots
    ["metric(utilization of shop) == 0.5%", {}],
    ["up(shop) == 1", { faults: "{ at: 1s, pause: shop2 }" }],
    // 10/s arrive for 20 s, and 1/s start.
    ["metric(queue-length max) >= 178 and metric(queue-length max) <= 181", { shop: "serviceTime: 1s" }],
  ])("observes that %s", (condition, setup) => {
    const holds = (text: string): boolean =>
      run(`when: "${text}", repeatInterval: 1s, do: { heal: all }`, {
        faults: "",
        until: "25s",
        ...setup,
      }).triggers.includes(20);
    expect([holds(condition), holds(`not (${condition})`)]).toEqual([true, false]);
  });

  it("treats a count over a partial window as a lower bound", () => {
    const rule = "when: metric(calls) < 500, window: 1min, do: { heal: all }";
    expect(run(rule).triggers).toEqual([]);
    expect(run(rule, { users: USERS.replace("10/s", "5/s") }).triggers).toEqual([60]);
  });

  it("reads no metrics from unreachable nodes, and counts them as down", () => {
    const faults = `{ at: 15s, isolate: guard }, ${BREAK}`;
    expect(run(`when: metric(server-error-rate) > 10%, do: ${REPAIR}`, { faults }).triggers).toEqual([]);
    const text = textOf(setupOf(`when: up(shop) == 0, do: ${REPAIR}`, { faults }));
    const one = createRun(open(text));
    one.advance();
    expect(one.result().skippedFaults).toEqual([
      {
        line: text.split("\n").findIndex((line) => line.includes("when:")) + 1,
        timeUs: 20_000_000,
        text: "reconfigure shop: errorRate 0%",
        why: "guard1 cannot reach those nodes",
        count: 1,
      },
    ]);
  });

  it("treats a count or rate as a lower bound if some nodes are unreachable", () => {
    const rule = (condition: string): string => `when: ${condition}, do: { heal: links }`;
    const faults = "{ at: 5s, cut: [shop1, guard] }";
    expect(run(rule("metric(server-request-rate) < 8/s"), { faults }).triggers).toEqual([]);
    expect(run(rule("metric(server-requests) > 20"), { faults }).triggers).toEqual([10]);
  });

  it("discards the requests that ended while it was paused", () => {
    const faults = "{ at: 15s, pause: guard, for: 30s }";
    const rule = (limit: number): string =>
      `when: metric(calls) > ${limit}, repeatInterval: 1s, do: { heal: links }`;
    expect(run(rule(110), { faults }).triggers).toEqual([]);
    expect(run(rule(90), { faults, until: "60s" }).triggers).toEqual([10, 55]);
  });

  it("restarts the `for` period after a pause", () => {
    // The condition first holds at 30 s. The rule resumes at 65 s, and next evaluates it at 75 s.
    const faults = `${BREAK}, { at: 35s, pause: guard, for: 30s }`;
    expect(run(`${IS_DOWN}, for: 20s, do: ${REPAIR}`, { faults }).triggers).toEqual([95]);
  });

  it("gets no warning about a fault that isolates it", () => {
    const faults = "{ at: 5s, isolate: guard }";
    expect(warningsOf(open(textOf(setupOf(`${IS_DOWN}, do: { restart: shop }`, { faults }))))).toEqual([]);
  });

  it("can fail over to a standby through a registry", () => {
    const { metrics } = run(`${IS_DOWN}, do: { reconfigure: dns, to: { records: { shop: standby } } }`, {
      others: "standby: { serviceTime: 1ms }, dns: { program: registry, ttl: 5s, records: { shop: shop } }",
      users: `${USERS}, discovery: dns`,
      metrics: ["availability from 20s to 30s", "availability from 36s"],
    });
    expect(metrics).toEqual([0, 1]);
  });

  it("acts only on the nodes that it can reach", () => {
    const { faults } = run("at: 10s, do: { crash: shop }", { faults: "{ at: 5s, cut: [guard, shop1] }" });
    expect(faults.at(-1)).toBe("10 crash shop2");
  });

  it("loses its outstanding actions in a crash, and triggers again", () => {
    const faults = `${BREAK}, { at: 35s, crash: guard, for: 20s }`;
    const result = run(`${IS_DOWN}, delay: 10s, do: ${REPAIR}`, { faults });
    expect([result.triggers, result.faults.at(-1)]).toEqual([
      [30, 65],
      "75 reconfigure shop: errorRate 0% [shop1 shop2]",
    ]);
  });

  it("halts a staged change of another rule", () => {
    const stage = (zone: string): string => `{ reconfigure: zone.${zone}, to: { errorRate: 100% } }`;
    const { faults, metrics } = run("", {
      shop: "replicas: 3, zones: [a, b, c], serviceTime: 1ms",
      faults: "",
      rules: `push: { at: 10s, do: [${stage("a")}, { wait: 30s }, ${stage("b")}, { wait: 30s }, ${stage("c")}] },
        guard: { when: metric(availability) < 90%, do: [{ admin: push, command: disable }, ${REPAIR}] }`,
      metrics: ["availability from 21s"],
    });
    expect(faults.map((text) => text.split(" ", 3).join(" "))).toEqual([
      "10 reconfigure zone.a:",
      "20 admin push",
      "20 reconfigure shop:",
    ]);
    expect(metrics).toEqual([1]);
  });

  it("scales and deploys", () => {
    const { metrics } = run(`${IS_DOWN}, do: [{ scale: shop, to: 3 }, { deploy: shop, version: v2 }]`, {
      shop: `${SHOP}, errorRate: 100%, maxReplicas: 3, versions: { v2: { errorRate: 0% } }`,
      faults: "",
      metrics: ["ready-replicas min of shop.v2 from 20s", "availability from 20s"],
    });
    expect(metrics).toEqual([3, 1]);
  });

  it.each([
    ["10s", "recovered"],
    ["1h", "inconclusive"],
  ])("counts as part of the system: with a delay of %s, the recovery verdict is %s", (delay, kind) => {
    const rule = `when: up(shop) < 2, delay: ${delay}, do: { restart: shop }`;
    const one = createRun(
      open(textOf(setupOf(rule, { faults: "{ at: 20s, crash: shop }", metrics: ["recovered"] }))),
    );
    one.advance();
    expect(one.result().recovery?.kind).toBe(kind);
  });

  it.each([
    ["{ load: users, to: 1/s, for: 5s }", "recovered"],
    ["{ load: users, to: 1/s }", "inconclusive"],
  ])("with the action %s, the verdict is %s", (action, kind) => {
    const setup = { faults: "{ at: 20s, pause: shop, for: 12s }", metrics: ["recovered"] };
    const one = createRun(open(textOf(setupOf(`${IS_DOWN}, do: ${action}`, setup))));
    one.advance();
    expect(one.result().recovery?.kind).toBe(kind);
  });

  it("is reported if it never triggers, without a warning that the version it deploys is unused", () => {
    const shop = `${SHOP}, versions: { v2: { errorRate: 1% } }`;
    const scenario = open(
      textOf(setupOf(`${IS_DOWN}, do: { deploy: shop, version: v2 }`, { shop, faults: "" })),
    );
    const one = createRun(scenario);
    one.advance();
    expect(warningsOf(scenario)).toEqual([]);
    expect(JSON.stringify(untriggeredSettings(scenario, one.cluster, []))).toContain(
      "the rule never triggered",
    );
  });

  it.each([
    [`${IS_DOWN}, interval: 0, do: ${REPAIR}`, "could trigger itself without delay"],
    [`${IS_DOWN}, repeatInterval: 0s, do: ${REPAIR}`, "could trigger itself without delay"],
    [`${IS_DOWN}, window: 25s, do: ${REPAIR}`, "must be a multiple of `interval` (10s)"],
    [`${IS_DOWN}, at: 1s, do: ${REPAIR}`, "`when` does not apply"],
    [`do: ${REPAIR}`, "needs a condition"],
    [IS_DOWN, '"do" is missing'],
    [`${IS_DOWN}, do: { crash: shpo }`, 'unknown node "shpo"'],
    [`${IS_DOWN}, do: [{ at: 1s, crash: shop }]`, 'unknown key "at"'],
    [`${IS_DOWN}, do: { scale: shop, to: 3 }`, "requires `maxReplicas`"],
    [`when: metric(recovered) == 0, do: ${REPAIR}`, "cannot observe recovered"],
    [`when: metric(availability from 1s) < 1, do: ${REPAIR}`, "covers the latest window"],
    [`when: metric(utilization of guard) > 50%, do: ${REPAIR}`, "none of these nodes runs one"],
    [`when: up(shpo) == 0, do: ${REPAIR}`, "up requires a system"],
    [`when: metric(goodput) < 5, do: ${REPAIR}`, "rate"],
  ])("rejects %s", (rule, problem) => {
    const parsed = parseScenario(textOf(setupOf(rule, {})), "t.yaml");
    const errors = parsed.ok ? [] : parsed.error.map(formatInputError);
    expect(errors).toEqual([expect.stringContaining(problem)]);
    expect(errors[0]).toMatch(/^t\.yaml:6:\d+: /);
  });
});

describe("a canary", () => {
  const deploy = (errorRate: string, keys: string, setup: Partial<Setup> = {}) => {
    const { notes, metrics } = simulate({
      shop: `replicas: 10, concurrency: 10, serviceTime: 1ms, startupTime: 5s, versions: { v2: { errorRate: ${errorRate} } }`,
      users: "calls: shop, rate: 100/s, arrivals: constant",
      faults: `{ at: 10s, deploy: shop, version: v2, canary: { steps: [5%, 50%], pause: 20s, ${keys} } }`,
      until: "100s",
      ...setup,
    });
    const decisions = notes("decision").filter(({ text }) => !text.startsWith("scales"));
    return { metrics, decisions: decisions.map(({ at, text }) => `${at} ${text.split(":")[0]!}`) };
  };
  const GATE = "rollbackIf: metric(server-error-rate of shop.v2) > 10%";

  it("gets the share of each step, and then all traffic", () => {
    const spans = ["from 15s to 35s", "from 40s to 60s", "from 66s to 86s"];
    const { decisions, metrics } = deploy("0%", GATE, {
      metrics: [
        ...spans.map((span) => `server-requests of shop.v2 ${span}`),
        "replicas max of shop.v1 from 97s",
      ],
    });
    expect(decisions).toEqual([
      "15 sends 5% of the traffic to v2",
      "35 passes the analysis of v2",
      "40 sends 50% of the traffic to v2",
      "60 passes the analysis of v2",
      "65 switches the traffic to v2",
      "95 completes the rollout of v2",
    ]);
    // Three standard deviations of the binomial distribution.
    expect(Math.abs(metrics[0]! - 100)).toBeLessThan(3 * Math.sqrt(2_000 * 0.05 * 0.95));
    expect(Math.abs(metrics[1]! - 1_000)).toBeLessThan(3 * Math.sqrt(2_000 * 0.25));
    expect(metrics.slice(2)).toEqual([2_000, 0]);
  });

  it.each([
    ["", 35],
    [", interval: 4s", 19],
  ])("rolls a bad version back%s", (keys, at) => {
    const { decisions, metrics } = deploy("100%", GATE + keys, {
      metrics: [
        `availability from ${at + 1}s`,
        "replicas max of shop.v2 from 40s",
        "ready-replicas min of shop.v1",
      ],
    });
    expect(decisions.slice(1)).toEqual([`${at} rolls back v2`, `${at} completes the rollout of v1`]);
    expect(metrics).toEqual([1, 0, 10]);
  });

  it.each([
    ["v2", ""],
    ["v1", "{ at: 1s, deploy: shop, version: v2, rolling: { maxSurge: 100%, maxUnavailable: 0 } },"],
  ])("resumes the rolling update to %s that it interrupted, with the same limits", (version, earlier) => {
    const { metrics } = simulate({
      shop: "replicas: 8, serviceTime: 10ms, startupTime: 20s, versions: { v2: {}, v3: { errorRate: 100% } }",
      users: "calls: shop, rate: 5/s",
      faults: `${earlier} { at: 25s, deploy: shop, version: ${version}, rolling: { maxSurge: 1, maxUnavailable: 0 } },
        { at: 47s, deploy: shop, version: v3, canary: { steps: [50%], pause: 10s, rollbackIf: metric(availability) < 90% } }`,
      until: "250s",
      metrics: [
        "ready-replicas min",
        "replicas max from 80s",
        `ready-replicas min of shop.${version} from 240s`,
      ],
    });
    expect(metrics).toEqual([8, 9, 8]);
  });

  it("has 7 replicas at 7% of 100, although 100 * 0.07 exceeds 7 in floating point", () => {
    const { metrics } = simulate({
      shop: "replicas: 100, versions: { v2: {} }",
      faults: "{ at: 1s, deploy: shop, version: v2, canary: { steps: [7%] } }",
      until: "2s",
      metrics: ["replicas max of shop.v2"],
    });
    expect(metrics).toEqual([7]);
  });

  it("does not pass an analysis without requests", () => {
    expect(deploy("100%", GATE, { users: "calls: shop, rate: 100/s, until: 10s" }).decisions).toEqual([
      "15 sends 5% of the traffic to v2",
      "35 keeps v2 at its current step, because the analysis is inconclusive",
    ]);
  });

  it("does not pass an analysis while its error count cannot be read", () => {
    const canary = "canary: { steps: [50%], pause: 20s, rollbackIf: metric(server-errors of shop.v2) > 500 }";
    const faults = `{ at: 10s, deploy: shop, version: v2, ${canary} }, { at: 16s, cut: [shop.v2, shop-controller], for: 20s }`;
    expect(deploy("100%", "", { faults }).decisions.slice(1, 3)).toEqual([
      "35 keeps v2 at its current step, because the analysis is inconclusive",
      "55 rolls back v2",
    ]);
  });

  it("counts as a fault whose recovery lasts from its start until its rollback", () => {
    const shop = "replicas: 2, serviceTime: 1ms, versions: { v2: { errorRate: 100% } }";
    const faults = `{ at: 10s, deploy: shop, version: v2, canary: { steps: [50%], pause: 10s, ${GATE} } }`;
    const one = createRun(open(textOf({ shop, users: USERS, faults, until: "60s", metrics: ["recovered"] })));
    one.advance();
    const recovery = one.result().recovery;
    expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: 10e6 });
    expect((recovery as { recoveryTimeUs: number }).recoveryTimeUs / 1e6).toBeCloseTo(10, 0);
  });

  it("repeats a step that a crash of the controller has interrupted", () => {
    const faults = `{ at: 10s, deploy: shop, version: v2, canary: { steps: [5%], pause: 20s, ${GATE} } }, { at: 20s, crash: shop-controller, for: 30s }`;
    expect(deploy("100%", "", { faults }).decisions[2]).toBe("70 rolls back v2");
  });

  it.each([
    ["canary: { steps: [50%, 5%] }", "`steps` must increase"],
    ["canary: { steps: [5%], interval: 1s }", "requires `rollbackIf`"],
    ["canary: { steps: [5%], rollbackIf: metric(server-errors of shop.v3) > 1 }", '"shop.v3"'],
    ["shadow: {}", "only a load balancer can mirror"],
  ])("rejects %s", (strategy, problem) => {
    const faults = `{ at: 1s, deploy: shop, version: v2, ${strategy} }`;
    const parsed = parseScenario(textOf({ shop: "versions: { v2: {} }", faults, until: "9s" }), "t.yaml");
    expect(parsed.ok || parsed.error.map(formatInputError)).toEqual([expect.stringContaining(problem)]);
  });
});

it.each([
  // 2 busy slots for 20 s, of 4 slots for 15 s and 80 for 5 s: 8.7%.
  ["replicas: 1", "{ at: 15s, scale: shop, to: 20 }", "8.7%"],
  // The same work, of 80 slots until the `preStopDelay` ends at 16 s, and then 4: 3.1%.
  ["replicas: 20", "{ at: 15s, scale: shop, to: 1 }", "3.1%"],
])("reads the utilization of replicas that exist for part of an interval: %s", (size, faults, expected) => {
  const { notes } = simulate({
    shop: `${size}, maxReplicas: 20, concurrency: 4, serviceTime: 10ms`,
    users: "calls: shop, rate: 200/s, arrivals: constant",
    faults,
    rules: "watch: { when: metric(utilization of shop) > 0%, interval: 20s, do: { wait: 1ms } }",
    until: "21s",
  });
  expect(notes("decision").find(({ node }) => node === "watch1")!.text).toContain(expected);
});
