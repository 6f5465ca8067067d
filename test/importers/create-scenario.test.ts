import { expect, it } from "vitest";
import { createScenario, findProducts, findSymptom, PRODUCTS, SYMPTOMS } from "../../src/importers/index.ts";
import { createRun, parseScenario, warningsOf } from "../../src/scenario/index.ts";
import { evaluate, open } from "../scenario/open.ts";
import { isThorough } from "../thorough.ts";

function simulate(text: string): Promise<boolean | undefined> {
  const parsed = parseScenario(text, "incident.yaml");
  if (!parsed.ok) return Promise.resolve(undefined);
  const run = createRun(parsed.value, { record: "least" });
  run.advance();
  const isShown = run.result({ acceptsOutage: true }).claims[0]!.verdict === "valid";
  if (isShown) expect(warningsOf(parsed.value)).toEqual([]);
  return Promise.resolve(isShown);
}

function create(names: string, symptomName: string): ReturnType<typeof createScenario> {
  const [products, symptom] = [findProducts(names.split(","), ""), findSymptom(symptomName, "")];
  if (!products.ok || !symptom.ok) throw new Error("unknown name");
  return createScenario(products.value, symptom.value, simulate);
}

it.each(PRODUCTS)("shows high latency with $name", async ({ name }) => {
  expect(await create(name, "high-latency")).toMatchObject({ ok: true });
});

it.runIf(isThorough).each(PRODUCTS)(
  "shows the symptoms of overload and failure with $name",
  async ({ name }) => {
    for (const symptom of ["unavailability", "errors", "retry-storm", "backlog"])
      expect(await create(name, symptom), symptom).toMatchObject({ ok: true });
  },
);

const KNOWN_FAILURES = [
  ["dns,nginx", "unavailability"],
  ["pool,PostgreSQL,kubernetes,haproxy", "errors"],
  ["database", "retry-storm"],
  ["Redis with Sentinel", "lost writes"],
  ["memcached,postgres", "stale-reads"],
  ["mysql", "split-brain"],
  ["cassandra", "inconsistent-data"],
  ["kafka,etcd", "backlog"],
  ["k8s", "crash-loop"],
] as const;

it.each(KNOWN_FAILURES)("%s show %s", async (names, symptom) => {
  expect(await create(names, symptom)).toMatchObject({ ok: true });
});

it.each(["lost-writes", "inconsistent-data"])(
  "shows %s with Galera, as its catalog entry does",
  async (symptom) => {
    expect(await create("galera", symptom)).toMatchObject({ ok: true });
  },
);

it("has a known failure for every symptom", () => {
  const covered = KNOWN_FAILURES.map(([, symptom]) => symptom.replace(" ", "-"));
  expect([...covered, "high-latency"].sort()).toEqual(SYMPTOMS.map(({ name }) => name).sort());
});

it.each([
  ["etcd", "lost-writes", /No known trigger causes lost writes .* Simulated: .*partition/],
  ["etcd", "split-brain", /No known trigger causes split brain/],
  ["nginx", "crash-loop", /There are triggers for Kubernetes\./],
])("says that no trigger makes %s show %s", async (names, symptom, statement) => {
  expect(await create(names, symptom)).toEqual({
    ok: false,
    error: expect.stringMatching(statement) as string,
  });
});

it("suggests the nearest product, and rejects two of one tier", () => {
  expect(findProducts(["rabitmq", "etcd", "kafak"], "--product")).toMatchObject({
    error: [{ nearest: "rabbitmq" }, { nearest: "kafka" }],
  });
  expect(findProducts(["etcd", "redis"], "--product")).toMatchObject({ ok: false });
});

it.runIf(isThorough)("lets a pooler follow the failover of the store behind it", async () => {
  const created = await create("patroni,pgbouncer", "unavailability");
  const run = createRun(open(created.ok ? created.value.text : ""));
  while (run.advance() === "running");
  expect(evaluate(run).recovery?.kind).toBe("recovered");
});

it.each(PRODUCTS)("can simulate errors of $name together with any other product", async (product) => {
  const errors = SYMPTOMS.find(({ name }) => name === "errors")!;
  const isValid = (text: string): Promise<true | undefined> =>
    Promise.resolve(parseScenario(text, "incident.yaml").ok || undefined);
  for (const other of PRODUCTS.filter(({ tier }) => tier !== product.tier))
    expect(await createScenario([product, other], errors, isValid), other.name).toMatchObject({ ok: true });
});

it.each([
  ["rabbitmq,galera", "backlog"],
  ["memcached,galera", "stale-reads"],
])("%s show %s, although the clients send no transactions", async (names, symptom) => {
  expect(await create(names, symptom)).toMatchObject({ ok: true });
});

it("does not rule out a symptom whose trigger needs direct clients", async () => {
  expect(await create("nginx,galera", "lost-writes")).toMatchObject({
    error: expect.stringMatching(/Galera Cluster cannot be simulated together with/) as string,
  });
});

it.each(["repmgr", "postgres", "patroni"])("claims a measured loss for lost writes with %s", async (name) => {
  expect(await create(name, "lost-writes")).toMatchObject({
    value: { text: expect.stringContaining("expect: metric(discarded-writes) > 0") as string },
  });
});
