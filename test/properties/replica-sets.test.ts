import { expect, it } from "vitest";
import { withoutKeys } from "../../src/base/index.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import type { ControllerState } from "../../src/controllers/replica-set/state.ts";
import { createRun } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse, tryParse } from "./components.ts";
import { drawScenario, type Generated } from "./draw-scenario.ts";
import type { Data } from "./draw-value.ts";

const RUNS = scaledRuns(1_000);

/** Turns a service of a generated scenario into a replica set that changes several times in the run's 2 s. */
function drawReplicaSet(seed: number): { data: Generated; name: string } | undefined {
  const base = drawScenario(seed);
  const name = Object.keys(base.services).find((key) => base.services[key]!["program"] === "service");
  if (name === undefined) return undefined;
  const random = new FuzzRandom(String(seed), "replica set");
  const time = (max: number): string => `${random.between(0, max)}ms`;
  const probe = (): Data => ({
    interval: `${random.between(20, 200)}ms`,
    timeout: `${random.between(1, 50)}ms`,
    failureThreshold: random.between(1, 3),
    ...(seed % 2 === 0 && !("endpoints" in base.services[name]!) && { endpoint: "read" }),
  });
  const keys = Object.entries({
    startupTime: time(300),
    discoveryDelay: time(200),
    replacementDelay: time(300),
    restartBackoff: { initialBackoff: time(100) },
    startupProbe: probe(),
    readinessProbe: probe(),
    livenessProbe: probe(),
    autoscale: {
      target: random.pick(["5%", "60%"]),
      interval: "150ms",
      ...(random.chance(0.5) && { behavior: { scaleDown: { stabilizationWindow: "0" } } }),
    },
  }).filter(() => random.chance(0.4));
  const fixed = {
    maxReplicas: 5,
    zones: ["x", "y"],
    versions: { v2: { errorRate: "10%" }, v3: {} },
    preStopDelay: time(100),
    terminationGracePeriod: "200ms",
  };
  const strategies = [
    {},
    { recreate: {} },
    { blueGreen: { scaleDownDelay: time(300) } },
    { rolling: { maxSurge: 0, maxUnavailable: 1 } },
    { canary: { steps: ["10%", "60%"], pause: "200ms" } },
    { canary: { steps: ["50%"], pause: "200ms", rollbackIf: `up(${name}.v2) > 0`, interval: "50ms" } },
  ];
  const drawAction = (): Data =>
    random.pick<Data>([
      { scale: name, to: random.between(0, 5) },
      { deploy: name, version: random.pick(["v1", "v2", "v3"]), ...random.pick(strategies) },
      {
        [random.pick(["crash", "pause", "isolate"])]: random.pick([
          `${name}-controller`,
          "zone.x",
          `${name}.v2`,
        ]),
        for: time(400),
      },
    ]);
  const faults = Array.from({ length: random.between(1, 6) }, () => ({ at: time(1_200), ...drawAction() }));
  const rule = {
    when: random.pick([
      `up(${name}) < 3`,
      "metric(availability) < 99%",
      `metric(queue-length max of ${name}) >= 0`,
    ]),
    interval: "100ms",
    window: "300ms",
    repeatInterval: "200ms",
    delay: time(100),
    do: [drawAction(), { wait: "50ms" }, drawAction()],
  };
  const warmPool = {
    minSize: random.between(1, 2),
    maxPreparedCapacity: random.between(0, 5),
    resumeTime: time(50),
  };
  const warm = random.chance(0.3) && { startupTime: time(300), warmPool };
  const replacing = random.chance(0.15) && { livenessProbe: { ...probe(), action: "replace" } };
  const service = { ...base.services[name], ...fixed, ...Object.fromEntries(keys), ...warm, ...replacing };
  const hasControlPlane = random.chance(0.4);
  const controlPlane = { call: "control", retryInterval: "50ms", policy: { timeout: "100ms" } };
  const outage = { at: time(1_200), [random.pick(["crash", "pause", "isolate"])]: "control", for: "500ms" };
  const data = {
    ...base,
    services: {
      ...base.services,
      [name]: { ...service, ...(hasControlPlane && { controlPlane }) },
      ...(hasControlPlane && { control: { serviceTime: time(50) } }),
    },
    faults: [...base.faults, ...faults, ...(hasControlPlane ? [outage] : [])],
    ...(random.chance(0.5) && { controllers: { watchdog: rule } }),
  };
  return tryParse(data) === undefined ? undefined : { data, name };
}

const drawn = Array.from({ length: 2 * RUNS }, (_, seed) => drawReplicaSet(seed) ?? []).flat();

it("generates replica sets for many scenarios", () => {
  expect(drawn.length).toBeGreaterThan(RUNS / 8);
});

it("runs replica sets next to any component without a crash, a hang, a false violation or an impossible metric", () => {
  const failures = drawn.flatMap(({ data }) =>
    checkRun(data).failures.map((failure) => `${failure}\n${JSON.stringify(data)}`),
  );
  expect(failures).toEqual([]);
}, 600_000);

/** The keys that can keep changing a replica set after the last fault. */
const ENDLESS_CHANGES = [
  "autoscale",
  "startupProbe",
  "readinessProbe",
  "livenessProbe",
  "memory",
  "failures",
];

it("reaches the desired replicas of the requested version once the faults have ended", () => {
  for (const { data, name } of drawn) {
    const service = withoutKeys(data.services[name]!, ENDLESS_CHANGES);
    const own = (fault: Data): boolean =>
      "scale" in fault || "deploy" in fault || ("for" in fault && !("every" in fault));
    const others = Object.entries(data.services).map(([key, one]) => [key, withoutKeys(one, ["failures"])]);
    const services = { ...Object.fromEntries(others), [name]: service };
    const { cluster } = createRun(
      parse({
        ...withoutKeys(data, ["controllers"]),
        services,
        faults: data.faults.filter(own),
        run: { until: "40s" },
      }),
    );
    if (!cluster.run(Infinity, 100_000)) continue;
    const { desired, version } = cluster.nodeNamed(`${name}-controller1`)!.state as ControllerState;
    const running = cluster.nodes.filter(({ spec, status }) => spec.group === name && status !== "down");
    const context = JSON.stringify(data);
    expect(
      running.map(({ spec, phase }) => `${spec.slot!.version} ${phase}`),
      context,
    ).toEqual(Array(desired).fill(`${version} ready`));
    expect(cluster.members.get(name)!.nodes, context).toEqual(running.map(({ id }) => id));
  }
}, 600_000);
