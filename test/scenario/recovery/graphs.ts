import seedrandom from "seedrandom";

/** Duration of a generated run, in seconds. */
export const RUN_SECONDS = 40;

type Settings = Record<string, unknown>;

/** Random choices from one seeded stream. */
class Dice {
  readonly #random: () => number;

  constructor(seed: string) {
    this.#random = seedrandom.alea(seed);
  }

  between(low: number, high: number): number {
    return low + (high - low) * this.#random();
  }

  logBetween(low: number, high: number): number {
    return low * (high / low) ** this.#random();
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[Math.floor(this.#random() * choices.length)]!;
  }

  maybe(probability: number, settings: Settings): Settings {
    return this.#random() < probability ? settings : {};
  }
}

/**
 * Generates a service graph with one fault, as scenario data.
 *
 * @param isHealthy - Whether to generate a system that must recover: no retries or caches, 1% to 50% utilization, and a
 *   short pause.
 */
export function generateGraph(seed: string, isHealthy = false): Settings {
  const dice = new Dice(seed);
  const utilization = isHealthy ? dice.logBetween(0.01, 0.5) : dice.between(0.05, 0.9);
  const rate = isHealthy ? utilization * dice.logBetween(40, 300) : dice.logBetween(3, 100);
  const { services, tiers, entry, latencyMs, isAsync } = generateServices(dice, {
    rate,
    utilization,
    maxWorkMs: 400,
    isHealthy,
  });
  const isClosedLoop = dice.between(0, 1) < 0.2;
  const clients = {
    calls: entry,
    ...(isClosedLoop
      ? { count: 10, thinkTime: `exponential(${Math.round(10_000 / rate)}ms)` }
      : { rate: perSecond(rate) }),
    keys: dice.pick(50, 2000),
    mix: isAsync ? { write: 1 } : dice.pick<Settings>({ read: 1 }, { read: 9, write: 1 }),
    policy: policy(dice, latencyMs, isHealthy),
  };
  const target = dice.pick(...tiers);
  const pause = { pause: target, for: `${Math.round(dice.between(50, 1000))}ms` };
  const trigger = isHealthy ? pause : fault(dice, target, isClosedLoop ? undefined : rate);
  return {
    lightcone: 2,
    title: seed,
    seed,
    services,
    clients: { users: clients },
    faults: [{ at: `${dice.pick(5, 8, 10)}s`, ...trigger }],
    run: { until: `${RUN_SECONDS}s` },
    checks: [],
  };
}

/** Generates up to three tiers of services whose bottleneck has about the given utilization at `rate` requests per second. */
function generateServices(
  dice: Dice,
  {
    rate,
    utilization,
    maxWorkMs,
    isHealthy,
  }: { rate: number; utilization: number; maxWorkMs: number; isHealthy: boolean },
) {
  const tiers = ["a", "b", "c"].slice(0, dice.pick(1, 2, 2, 3));
  const bottleneck = dice.pick(...tiers);
  const services: Record<string, Settings> = {};
  let [next, latencyMs] = [undefined as string | undefined, 5];
  if (dice.between(0, 1) < 0.2) {
    next = "store";
    services[next] = {
      program: "single-node",
      nodes: 1,
      cpuPerEvent: `${Math.ceil((1e6 * utilization * 0.4) / rate)}us`,
    };
    latencyMs += (1000 * utilization) / rate;
  }
  for (const name of tiers.toReversed()) {
    const [replicas, slots] = [dice.pick(1, 1, 2, 3), dice.pick(1, 1, 2, 4, 16)];
    const load = name === bottleneck ? utilization : utilization * dice.between(0.1, 0.8);
    const workMs = Math.min(maxWorkMs, (1000 * load * replicas * slots) / rate);
    // A blocking service stays busy during its call, so it needs more concurrency for the same utilization.
    const holds = dice.pick(true, false);
    const blocked =
      holds && next !== undefined ? Math.ceil((rate * latencyMs) / (1000 * load * replicas)) : 0;
    services[name] = {
      replicas,
      concurrency: slots + blocked,
      serviceTime: serviceTime(dice, workMs),
      ...dice.maybe(0.1, { warmUp: { duration: dice.pick("5s", "60s") } }),
      ...dice.maybe(0.3, { maxInFlight: slots + blocked + dice.pick(20, 100, 500) }),
      ...dice.pick<Settings>(
        {},
        {},
        {},
        {},
        { queueDiscipline: "lifo" },
        { queueTimeout: `${Math.ceil(30 * workMs)}ms` },
      ),
      ...(next === undefined
        ? {}
        : { calls: next, blocking: holds, policy: policy(dice, latencyMs, isHealthy) }),
    };
    latencyMs += workMs / (1 - load);
    const front = dice.pick<Settings | undefined>(
      undefined,
      undefined,
      undefined,
      undefined,
      {
        program: "load-balancer",
        calls: name,
        algorithm: dice.pick("round-robin", "least-connections", "random"),
        ...(isHealthy
          ? {}
          : dice.pick<Settings>(
              {},
              { healthCheck: { interval: "1s" } },
              { passiveHealthCheck: { ejectionDuration: dice.pick("3s", "45s") } },
            )),
      },
      isHealthy ? undefined : { program: "cache", calls: name, ttl: dice.pick("2s", "20s") },
      dice.pick<Settings>(
        { program: "queue", consumer: name, prefetch: 4 * (slots + blocked) },
        {
          program: "stream",
          partitions: Math.min(256, 4 * (slots + blocked) * replicas),
          consumerGroups: { g: { consumer: name } },
        },
      ),
    );
    next = front === undefined ? name : `${name}-front`;
    if (front !== undefined) services[next] = front;
  }
  const isAsync = Object.values(services).some(({ program }) => program === "queue" || program === "stream");
  return { services, tiers, entry: next!, latencyMs, isAsync };
}

function serviceTime(dice: Dice, meanMs: number): string {
  const us = Math.ceil(meanMs * 1000);
  // The mean of this lognormal distribution is 1.38 times its median.
  return dice.pick(`${us}us`, `exponential(${us}us)`, `lognormal(${Math.ceil(us / 1.38)}us, 0.8)`);
}

function policy(dice: Dice, latencyMs: number, isHealthy: boolean): Settings {
  if (dice.between(0, 1) < 0.2) return {};
  const timeout = `${Math.ceil(latencyMs * dice.pick(8, 15, 40))}ms`;
  if (isHealthy) return { timeout };
  return {
    timeout,
    ...dice.maybe(0.55, {
      retry: { maxAttempts: dice.pick(2, 3, 5), initialBackoff: dice.pick("1ms", "100ms", "1s") },
    }),
    ...dice.maybe(0.15, {
      circuitBreaker: { consecutiveFailures: 5, openDuration: dice.pick("1s", "5s", "60s") },
    }),
    ...dice.maybe(0.1, { propagateDeadline: true }),
  };
}

function fault(dice: Dice, target: string, rate: number | undefined): Settings {
  const duration = `${Math.round(dice.logBetween(200, 6000))}ms`;
  const loads =
    rate === undefined
      ? []
      : [
          { load: "users", to: perSecond(rate * dice.between(2, 5)), for: duration },
          { load: "users", to: perSecond(rate * dice.between(1.2, 3)) },
        ];
  return dice.pick<Settings>(
    { pause: target, for: duration },
    { pause: target, for: duration },
    { crash: target, for: duration },
    { crash: `${target}1` },
    { "slow-node": target, factor: 10, for: duration },
    { reconfigure: target, to: { serviceTime: `${Math.round(dice.logBetween(5, 2000))}ms` } },
    ...loads,
  );
}

function perSecond(rate: number): string {
  return `${rate.toPrecision(3)}/s`;
}

/** A generated scenario and the properties that an oracle needs. */
export interface AdversarialGraph {
  readonly graph: Settings;
  readonly seconds: number;
  readonly closedLoopGroups: readonly string[];
  /** Whether a queue or stream hides part of the system from the clients. */
  readonly isAsync: boolean;
  /** Whether a fault or reconfiguration never ends. `hasLastingLoad` is the same for a load step. */
  readonly hasLastingFault: boolean;
  readonly hasLastingLoad: boolean;
}

/** Approximate maximum number of requests that the main client group sends in an adversarial run. */
const MAX_REQUESTS = 800;

/**
 * Generates a graph with up to three different client groups, periodic pauses, up to three faults of any kind, and a
 * random duration.
 */
export function generateAdversarialGraph(seed: string): AdversarialGraph {
  const dice = new Dice(`${seed} adversarial`);
  const seconds = Math.round(dice.logBetween(10, dice.pick(40, 120)));
  const rate = dice.logBetween(0.5, MAX_REQUESTS / seconds);
  const { services, tiers, entry, latencyMs, isAsync } = generateServices(dice, {
    rate,
    utilization: dice.pick(dice.logBetween(0.005, 0.3), dice.between(0.1, 0.9)),
    maxWorkMs: dice.pick(20, 400, 2000),
    isHealthy: false,
  });
  const time = (from: number, to: number): string =>
    `${Math.ceil(1000 * seconds * dice.between(from, to))}ms`;
  const pauses = { interval: time(0.1, 1.5), duration: time(0.002, 0.06) };
  Object.assign(services[dice.pick(...tiers)]!, dice.maybe(0.12, { pauses }));
  for (const service of Object.values(services))
    if (service["program"] === "cache") service["singleFlight"] = dice.pick(true, false);

  const groups = ["p", "q", "r"].slice(0, dice.pick(1, 2, 2, 3, 3)).map((name, index) => ({
    name,
    rate: index === 0 ? rate : dice.logBetween(0.05, rate * dice.pick(0.3, 0.3, 2)),
    nodes: dice.pick(1, 1, 3, 10),
    isClosedLoop: dice.between(0, 1) < 0.3,
    calls: index === 0 ? entry : dice.pick(entry, entry, ...tiers),
  }));
  const clients = groups.map(({ name, nodes, calls, ...group }, index): [string, Settings] => [
    name,
    {
      calls,
      count: nodes,
      ...(group.isClosedLoop
        ? { thinkTime: serviceTime(dice, (1000 * nodes) / group.rate) }
        : { rate: perSecond(group.rate), ...dice.maybe(0.3, { arrivals: "constant" }) }),
      ...dice.maybe(
        index === 0 ? 0.08 : 0.35,
        dice.pick<Settings>({ from: time(0, 0.9) }, { until: time(0.1, 1) }),
      ),
      keys: dice.pick(5, 50, 2000),
      mix: isAsync
        ? { write: 1 }
        : dice.pick<Settings>({ read: 1 }, { read: 9, write: 1 }, { read: 99, write: 1 }),
      policy: {
        ...policy(dice, latencyMs, false),
        ...dice.maybe(
          0.1,
          dice.pick<Settings>(
            { retry: { maxAttempts: 3 }, retryBudget: { maxTokens: 100 } },
            { hedging: { delay: `${Math.ceil(3 * latencyMs)}ms` } },
          ),
        ),
        ...dice.maybe(0.12, { bulkhead: dice.pick(3, 10, 50) }),
      },
    },
  ]);

  const kinds = { hasLastingFault: false, hasLastingLoad: false };
  const faults = Array.from({ length: dice.pick(1, 1, 2, 3) }, (): Settings[] => {
    const start = dice.pick(0, 0.1, 0.1, 0.2, 0.2, 0.3, 0.5, 0.75);
    const [at, isLasting] = [time(start, start + 0.1), dice.between(0, 1) < 0.5];
    const span = isLasting ? { at } : { at, for: time(0.002, dice.pick(0.03, 0.2)) };
    const [target, system, group] = [
      dice.pick(...tiers),
      dice.pick(...Object.keys(services)),
      dice.pick(...groups),
    ];
    const callee = (services[system]!["calls"] ?? services[system]!["consumer"]) as string | undefined;
    const link = dice.pick(
      [`${group.name}1`, `${group.calls}1`],
      callee === undefined ? [group.name, group.calls] : [`${system}1`, `${callee}1`],
    );
    const change = dice.pick<Settings>(
      { serviceTime: serviceTime(dice, dice.logBetween(1, 2000)) },
      { concurrency: dice.pick(1, 64) },
    );
    const { serviceTime: work, concurrency: slots } = services[target]!;
    const revert = {
      at: time(start + 0.1, start + 0.25),
      reconfigure: target,
      to: { serviceTime: work, concurrency: slots },
    };
    const load = { load: group.name, to: perSecond(group.rate * dice.logBetween(0.3, 5)) };
    const chosen = dice.pick<Settings[]>(
      [{ ...span, pause: dice.pick(system, `${system}1`) }],
      [{ ...span, crash: dice.pick(system, `${system}1`) }],
      [{ ...span, "slow-node": dice.pick(target, `${target}1`), factor: dice.pick(2, 5, 10, 100) }],
      [{ ...span, cut: link }],
      [{ ...span, "packet-loss": link, probability: dice.pick("1%", "10%", "50%") }],
      [{ ...span, "slow-link": link, add: `${Math.ceil(dice.logBetween(1, 3000))}ms` }],
      [{ at, reconfigure: target, to: change }, ...(isLasting ? [] : [revert])],
      [{ ...span, ...(group.isClosedLoop ? { pause: `${group.name}1` } : load) }],
      [
        isLasting && !group.isClosedLoop
          ? { at, ...load, ramp: time(0.1, 0.5) }
          : { ...span, isolate: `${system}1` },
      ],
      [{ at, reconfigure: group.name, to: { policy: policy(dice, latencyMs / dice.pick(1, 10), false) } }],
      [dice.pick<Settings>({ at, "clock-step": system, by: "-1h" }, { ...span, pause: `${group.name}1` })],
    );
    kinds["load" in chosen[0]! ? "hasLastingLoad" : "hasLastingFault"] ||=
      chosen.length === 1 && !("for" in chosen[0]!);
    return chosen;
  }).flat();
  return {
    graph: {
      lightcone: 2,
      title: seed,
      seed,
      services,
      clients: Object.fromEntries(clients),
      faults,
      checks: [],
    },
    seconds,
    closedLoopGroups: groups.filter(({ isClosedLoop }) => isClosedLoop).map(({ name }) => name),
    isAsync,
    ...kinds,
  };
}

/** A generated scenario, with each service's rates per second according to the operational laws. */
export interface CallGraph {
  readonly graph: Settings;
  /** `load` assumes that every request makes each of its calls once. */
  readonly rates: Readonly<Record<string, Record<"load" | "capacity" | "replicas", number>>>;
}

/**
 * Generates up to five services that call each other without cycles, with shared dependencies and up to two client
 * groups. Some are overloaded, and one of them pauses.
 */
export function generateCallGraph(seed: string): CallGraph {
  const dice = new Dice(`${seed} calls`);
  const names = ["a", "b", "c", "d", "e"].slice(0, dice.pick(2, 3, 4, 5));
  const calls = names.map((): { to: number; probability: number }[] => []);
  for (let to = 1; to < names.length; to++)
    for (let count = dice.pick(1, 1, 2); count > 0; count--)
      calls[Math.floor(dice.between(0, to))]![dice.pick("push", "unshift")]({
        to,
        probability: dice.pick(1, 1, 0.5),
      });
  const groups = [0, Math.floor(dice.between(0, names.length))]
    .slice(0, dice.pick(1, 1, 2))
    .map((to) => ({ to, rate: dice.pick(20, 30) }));
  const loads = names.map(() => 0);
  for (const { to, rate } of groups) loads[to]! += rate;
  for (const [from, own] of calls.entries())
    for (const { to, probability } of own) loads[to]! += loads[from]! * probability;

  const busiest = dice.pick(...names);
  const entries = names.map((name) => dice.pick(name, name, name, `${name}-lb`));
  const latenciesMs = names.map(() => 0);
  const services: Record<string, Settings> = {};
  const rates: Record<string, CallGraph["rates"][string]> = {};
  const callPolicy = (latencyMs: number): Settings => ({
    timeout: `${Math.ceil(latencyMs * dice.pick(3, 6))}ms`,
    ...dice.maybe(0.6, { retry: { maxAttempts: dice.pick(2, 3) } }),
    ...dice.maybe(0.1, { propagateDeadline: true }),
  });
  for (const [at, name] of Array.from(names.entries()).toReversed()) {
    const [load, replicas, own] = [loads[at]!, dice.pick(1, 1, 2), calls[at]!];
    const utilization = name === busiest ? dice.pick(0.6, 0.7, 1.5) : dice.pick(0.1, 0.1, 0.2, 0.3, 0.6);
    const workMs = (1000 * utilization * replicas) / load;
    const callMs = own.reduce((total, { to }) => total + latenciesMs[to]!, 0);
    latenciesMs[at] = 5 + 2 * workMs + callMs;
    rates[name] = { load, capacity: load / utilization, replicas };
    const slots = dice.pick(2, 50) * Math.ceil((load * latenciesMs[at]) / 1000);
    services[name] = {
      replicas,
      concurrency: 1,
      serviceTime: `constant(${Math.round(1000 * workMs)}us)`,
      ...dice.maybe(0.2, { queueSize: dice.pick(20, 200) }),
      ...(own.length > 0 && {
        calls: own.map(({ to, probability }) => ({ to: entries[to], probability })),
        policy: dice.pick({}, callPolicy(callMs)),
        ...dice.pick<Settings>({ blocking: false }, { concurrency: slots, cores: 1 }),
      }),
    };
    if (entries[at] !== name)
      services[entries[at]!] = { program: "load-balancer", calls: name, policy: { timeout: "60s" } };
  }
  const clients = groups.map(({ to, rate }, at): [string, Settings] => [
    ["p", "q"][at]!,
    { calls: entries[to], rate: perSecond(rate), arrivals: "constant", policy: callPolicy(latenciesMs[to]!) },
  ]);
  return {
    graph: {
      lightcone: 2,
      title: seed,
      seed,
      services,
      clients: Object.fromEntries(clients),
      faults: [{ at: "8s", pause: dice.pick(busiest, dice.pick(...names)), for: "4s" }],
      checks: [],
    },
    rates,
  };
}
