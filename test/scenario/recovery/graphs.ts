import seedrandom from "seedrandom";

/** The length of a generated run, s. */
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
 * @param isHealthy - No retries or caches, 1% to 50% of capacity, and a short pause: such a system must recover.
 */
export function generateGraph(seed: string, isHealthy = false): Settings {
  const dice = new Dice(seed);
  const utilization = isHealthy ? dice.logBetween(0.01, 0.5) : dice.between(0.05, 0.9);
  const rate = isHealthy ? utilization * dice.logBetween(40, 300) : dice.logBetween(3, 100);
  const tiers = ["a", "b", "c"].slice(0, dice.pick(1, 2, 2, 3));
  const bottleneck = dice.pick(...tiers);
  const services: Record<string, Settings> = {};
  let [next, latencyMs] = [undefined as string | undefined, 5];
  if (dice.between(0, 1) < 0.2) {
    next = "store";
    services[next] = {
      program: "single-node",
      nodes: 1,
      cpu: `${Math.ceil((1e6 * utilization * 0.4) / rate)}us`,
    };
    latencyMs += (1000 * utilization) / rate;
  }
  for (const name of tiers.toReversed()) {
    const [replicas, slots] = [dice.pick(1, 1, 2, 3), dice.pick(1, 1, 2, 4, 16)];
    const load = name === bottleneck ? utilization : utilization * dice.between(0.1, 0.8);
    const workMs = Math.min(400, (1000 * load * replicas * slots) / rate);
    // A blocking service holds its slot during the call, so it needs more slots for the same utilization.
    const holds = dice.pick(true, false);
    const blocked =
      holds && next !== undefined ? Math.ceil((rate * latencyMs) / (1000 * load * replicas)) : 0;
    services[name] = {
      replicas,
      slots: slots + blocked,
      work: serviceTime(dice, workMs),
      ...dice.maybe(0.1, { warmUp: { for: dice.pick("5s", "60s") } }),
      ...dice.maybe(0.3, { room: slots + blocked + dice.pick(20, 100, 500) }),
      ...dice.pick<Settings>({}, {}, {}, {}, { queue: "lifo" }, { patience: `${Math.ceil(30 * workMs)}ms` }),
      ...(next === undefined ? {} : { calls: next, holds, policy: policy(dice, latencyMs, isHealthy) }),
    };
    latencyMs += workMs / (1 - load);
    const front = dice.pick<Settings | undefined>(
      undefined,
      undefined,
      undefined,
      undefined,
      {
        program: "balancer",
        calls: name,
        rule: dice.pick("round-robin", "least-connections", "random"),
        ...(isHealthy
          ? {}
          : dice.pick<Settings>(
              {},
              { checks: { every: "1s" } },
              { ejects: { for: dice.pick("3s", "45s") } },
            )),
      },
      isHealthy ? undefined : { program: "cache", calls: name, ttl: dice.pick("2s", "20s") },
      dice.pick<Settings>(
        { program: "queue", calls: name, prefetch: 4 * (slots + blocked) },
        {
          program: "stream",
          partitions: Math.min(256, 4 * (slots + blocked) * replicas),
          groups: { g: { calls: name } },
        },
      ),
    );
    next = front === undefined ? name : `${name}-front`;
    if (front !== undefined) services[next] = front;
  }
  const isAsync = Object.values(services).some(({ program }) => program === "queue" || program === "stream");
  const isClosedLoop = dice.between(0, 1) < 0.2;
  const clients = {
    calls: next,
    ...(isClosedLoop
      ? { nodes: 10, think: `exponential(${Math.round(10_000 / rate)}ms)` }
      : { rate: perSecond(rate) }),
    keys: dice.pick(50, 2000),
    mix: isAsync ? { write: 1 } : dice.pick<Settings>({ read: 1 }, { read: 9, write: 1 }),
    policy: policy(dice, latencyMs, isHealthy),
  };
  const target = dice.pick(...tiers);
  const pause = { pause: target, for: `${Math.round(dice.between(50, 1000))}ms` };
  const trigger = isHealthy ? pause : fault(dice, target, isClosedLoop ? undefined : rate);
  return {
    lightcone: 1,
    title: seed,
    seed,
    services,
    clients: { users: clients },
    faults: [{ at: `${dice.pick(5, 8, 10)}s`, ...trigger }],
    run: { until: `${RUN_SECONDS}s` },
    checks: [],
  };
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
    ...dice.maybe(0.55, { retry: { attempts: dice.pick(2, 3, 5), wait: dice.pick("1ms", "100ms", "1s") } }),
    ...dice.maybe(0.15, { breaker: { opens: 5, openFor: dice.pick("1s", "5s", "60s") } }),
    ...dice.maybe(0.1, { propagates: true }),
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
    { change: target, to: { work: `${Math.round(dice.logBetween(5, 2000))}ms` } },
    ...loads,
  );
}

function perSecond(rate: number): string {
  return `${rate.toPrecision(3)}/s`;
}
