import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import mermaid from "mermaid";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { InvalidInputError } from "../../src/base/index.ts";
import { containerDiagram } from "../../src/reports/diagrams/containers.ts";
import { sequenceDiagram } from "../../src/reports/diagrams/sequence.ts";
import { loadPrograms } from "../../src/scenario/index.ts";
import { createSession, type RequestSequence, type RunDiagrams } from "../../src/session/index.ts";
import { isThorough, scaledRuns } from "../thorough.ts";

await loadPrograms();

/** @param isWhole - Whether to simulate the whole run, or only its first slice of events. */
async function diagramsOf(text: string, isWhole = true): Promise<RunDiagrams> {
  let clock = 0;
  const session = createSession(() => clock++);
  const opened = await session.open({ file: "design.yaml", text });
  if (!opened.ok) throw new InvalidInputError(opened.error);
  for (let isDone = false; !isDone;) isDone = (await session.advance(2)).done || !isWhole;
  return session.diagrams();
}

const scenario = (body: string): string => `lightcone: 2\ntitle: Design\n${body}`;

/** Returns the texts of a diagram as Mermaid itself parses and draws it. Fails on any warning. */
async function renderedTexts(source: string): Promise<string[]> {
  const { svg, warnings } = await mermaid.render("diagram", source);
  expect(warnings).toEqual([]);
  return textsOf(svg);
}

function textsOf(svg: string): string[] {
  const entities: Record<string, string> = { lt: "<", gt: ">", quot: '"', "#39": "'", amp: "&" };
  return Array.from(svg.matchAll(/<text\b[^>]*>(.*?)<\/text>/gs), ([, content]) =>
    content!
      .replaceAll(/<.*?>/g, "")
      .replaceAll(/&(lt|gt|quot|#39|amp);/g, (_, name: string) => entities[name]!),
  );
}

/** Returns the steps of a sequence diagram, with the names of the participants in place of their aliases. */
function linesOf(sequence: RequestSequence): string[] {
  const lines = sequenceDiagram(sequence)
    .mermaid.split("\n  ")
    .slice(1 + sequence.participants.length);
  return lines.map((line) =>
    line
      .replaceAll(/p(\d)/g, (_, at: string) => ` ${sequence.participants[Number(at)]!} `)
      .replaceAll(/ +/g, " ")
      .trim(),
  );
}

/** Returns the arrows of a container diagram as `caller verb callee`. */
function arrowsOf(source: string): string[] {
  const names = new Map(
    Array.from(source.matchAll(/\((c\d+), "(.*?)"/g), ([, alias, name]) => [alias, name]),
  );
  return Array.from(
    source.matchAll(/Rel\((c\d+), (c\d+), "(.*)"\)/g),
    ([, from, to, verb]) => `${names.get(from)} ${verb} ${names.get(to)}`,
  );
}

describe("the gallery", () => {
  const files = readdirSync("scenarios", { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".yaml"),
  );

  it.each(files)("%s has valid diagrams that agree with its YAML", async (file) => {
    const text = readFileSync(`scenarios/${file}`, "utf8").replace(/^lesson:.*/m, "");
    const { architecture, sequences } = await diagramsOf(text, isThorough);
    const containers = containerDiagram(architecture);
    for (const diagram of [containers, ...sequences.map(sequenceDiagram)]) {
      expect(await mermaid.parse(diagram.mermaid)).toMatchObject({ warnings: [] });
      expect(diagram.svg).not.toMatch(/NaN|undefined|Infinity/);
    }
    const {
      services = {},
      clients = {},
      workload,
    } = parse(text) as Record<string, Record<string, { calls: string }>>;
    const names = architecture.containers.map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining([...Object.keys(services), ...Object.keys(clients)]));
    const calls = architecture.calls.map(({ from, to }) => `${names[from]} ${names[to]}`);
    for (const [name, group] of Object.entries(clients))
      expect(calls).toContain(`${name} ${group.calls.split(".")[0]!}`);
    if (workload !== undefined) expect(calls).toHaveLength(1);
    for (const { participants, steps } of sequences) {
      const times = steps.flatMap((step) => ("afterUs" in step ? step.afterUs : []));
      expect(Math.min(...times)).toBeGreaterThanOrEqual(0);
      if (!steps.some(({ kind }) => kind === "par")) expect(times).toEqual(times.toSorted((a, b) => a - b));
      expect(participants.length).toBeLessThanOrEqual(8);
    }
  });
});

describe("containers", () => {
  it("shows every kind of component with its replicas and calls", async () => {
    const { architecture } = await diagramsOf(
      scenario(`
services:
  edge: { program: load-balancer, calls: api }
  api:
    replicas: 3
    endpoints:
      get: { steps: [{ call: hot.read }, { call: jobs.write }, { call: log.write }] }
  hot: { program: cache, replicas: 2, calls: db }
  jobs: { program: queue, consumer: worker }
  log: { program: stream, consumerGroups: { all: { consumer: worker } } }
  worker: { replicas: 4, initiallyDown: 1 }
  db: { program: raft, nodes: 3, shards: { count: 2, maxCount: 5 } }
clients:
  users: { calls: edge, count: 7, rate: 10/s, mix: { get: 1 } }
run: { until: 1s }`),
    );
    const diagram = containerDiagram(architecture);
    expect(
      diagram.mermaid
        .replaceAll(/c\d+, /g, "")
        .split("\n  ")
        .filter((line) => /^(Person|Container)/.test(line))
        .sort(),
    ).toEqual(
      [
        'Person("users", "7 clients")',
        'Container("edge", "load-balancer", "1 replica")',
        'Container("api", "service", "3 replicas")',
        'ContainerDb("hot", "cache", "2 replicas")',
        'ContainerQueue("jobs", "queue", "1 replica")',
        'ContainerQueue("log", "stream", "1 replica")',
        'Container("worker", "service", "4 replicas, 1 initially down")',
        'Container("db", "shard-router", "1 replica")',
        'ContainerDb("db shards", "raft", "2 shards of 3 replicas")',
      ].sort(),
    );
    expect(arrowsOf(diagram.mermaid).sort()).toEqual([
      "api calls hot",
      "api sends to jobs",
      "api sends to log",
      "db forwards to db shards",
      "edge forwards to api",
      "hot calls db",
      "jobs delivers to worker",
      "log delivers to worker",
      "users calls edge",
    ]);
    for (const texts of [await renderedTexts(diagram.mermaid), textsOf(diagram.svg)])
      expect(texts).toEqual(expect.arrayContaining(["db shards", "2 shards of 3 replicas", "delivers to"]));
  });

  it("bounds the diagrams of 1,000 services, and says what it leaves out", async () => {
    const callsOf = (index: number): string[] =>
      [1, 2, 3, 4]
        .map((child) => 4 * index + child)
        .flatMap((child) => (child < 1_000 ? `{ call: s${child}x }` : []));
    const services = Array.from(
      { length: 1_000 },
      (_, index) =>
        `  s${index}x: { endpoints: { get: { steps: [${["{ serviceTime: constant(1us) }", ...callsOf(index)].join(", ")}] } } }`,
    );
    const { architecture, sequences } = await diagramsOf(
      scenario(`services:\n${services.join("\n")}
clients:
  users: { calls: s0x, rate: 1/s, arrivals: constant, mix: { get: 1 }, policy: { timeout: 5s } }
network: { latency: 1us }
run: { until: 2.5s }`),
    );
    const texts = await renderedTexts(containerDiagram(architecture).mermaid);
    const shown = texts.filter((text) => /^s\d+x$/.test(text));
    expect(shown).toEqual(Array.from({ length: 23 }, (_, index) => `s${index}x`));
    expect(texts).toContain("977 other systems");
    const { steps, omitted } = sequences[0]!;
    expect(steps.filter(({ kind }) => kind === "call").length + omitted).toBe(1_000);
    expect(steps.length).toBeLessThan(40);
  });

  it("keeps an arrow to every container of a complete graph", () => {
    const containers = Array.from({ length: 20 }, (_, at) => ({
      name: `s${at}`,
      kind: "service" as const,
      program: "service",
      count: 1,
      spares: 0,
    }));
    const calls = containers.flatMap((_, from) =>
      containers.flatMap((__, to) => (from === to ? [] : { from, to })),
    );
    const { mermaid: source, omittedCalls } = containerDiagram({ containers, calls });
    const arrows = arrowsOf(source);
    expect([
      arrows.length + omittedCalls,
      new Set(arrows.map((arrow) => arrow.split(" ").at(-1))).size,
    ]).toEqual([380, 20]);
    expect(omittedCalls).toBeGreaterThan(0);
  });
});

describe("sequences", () => {
  /** Each message takes 1 ms, so all times follow by addition. */
  const checkout = (record: string): string =>
    scenario(`
services:
  shop:
    endpoints:
      buy:
        steps:
          - parallel: [{ call: stock }, { call: price }]
          - { call: pay, policy: { timeout: 50ms, retry: { maxAttempts: 2, initialBackoff: 0 } } }
  stock: { serviceTime: constant(10ms) }
  price: { serviceTime: constant(20ms) }
  pay: { serviceTime: constant(5ms) }
clients:
  users: { calls: shop, count: 1, rate: 1/s, arrivals: constant, mix: { buy: 1 } }
network: { latency: 1ms }
faults: [{ at: 3.01s, crash: pay, for: 5s }]
run: { until: 6s, record: ${record} }`);
  const opening = [
    "users1 ->> shop1 : buy (+0 ms)",
    "par",
    "shop1 ->> stock1 : request (+1 ms)",
    "stock1 -->> shop1 : ok (+13 ms)",
    "and",
    "shop1 ->> price1 : request (+1 ms)",
    "price1 -->> shop1 : ok (+23 ms)",
    "end",
  ];

  it.each(["full", "metrics"])(
    "shows parallel calls, retries and times with `record: %s`",
    async (record) => {
      const { sequences } = await diagramsOf(checkout(record));
      expect(sequences.map(linesOf)).toEqual([
        [
          ...opening,
          "shop1 ->> pay1 : request (+23 ms)",
          "pay1 -->> shop1 : ok (+30 ms)",
          "shop1 -->> users1 : ok (+31 ms)",
        ],
        [
          ...opening,
          "shop1 -x pay1 : request (+23 ms)",
          "Note over shop1 : timeout (+73 ms)",
          "shop1 -x pay1 : request, attempt 2 (+73 ms)",
          "Note over shop1 : timeout (+123 ms)",
          expect.stringMatching(/^shop1 -->> users1 : (?!ok).* \(\+124 ms\)$/),
        ],
      ]);
      const { mermaid: source, svg } = sequenceDiagram(sequences[1]!);
      for (const texts of [await renderedTexts(source), textsOf(svg)])
        expect(texts).toContain("request, attempt 2 (+73 ms)");
    },
  );

  it("shows the late response that ends a retry, and not the cancellation as a response", async () => {
    const { sequences } = await diagramsOf(
      scenario(`
services:
  api: { calls: db, serviceTime: 0ms }
  db: { concurrency: 1, serviceTime: 10ms }
clients: { users: { calls: api, count: 1, rate: 1/s, arrivals: constant, policy: { timeout: 1s } } }
network: { latency: 1ms }
faults: [{ at: 2s, pause: db, for: 700ms }]
run: { until: 3s }`),
    );
    const lines = linesOf(sequences[1]!);
    expect(lines.filter((line) => line.startsWith("db1"))).toEqual(["db1 -->> api1 : ok, late (+711 ms)"]);
    expect(lines).toContain("Note over api1 : canceled (+711 ms)");
  });

  it("does not show a producer waiting for its consumer", async () => {
    const { sequences } = await diagramsOf(
      scenario(`
services:
  api: { endpoints: { order: { steps: [{ call: jobs.write }] } } }
  jobs: { program: queue, consumer: worker }
  worker: { serviceTime: constant(20ms) }
clients:
  users: { calls: api, count: 1, rate: 1/s, arrivals: constant, mix: { order: 1 } }
network: { latency: 1ms }
run: { until: 4s }`),
    );
    expect(linesOf(sequences[0]!)).toEqual([
      "users1 ->> api1 : order (+0 ms)",
      "api1 ->> jobs1 : write (+1 ms)",
      "jobs1 ->> worker1 : request (+2 ms)",
      "jobs1 -->> api1 : ok (+3 ms)",
      "api1 -->> users1 : ok (+4 ms)",
      "worker1 -->> jobs1 : ok (+24 ms)",
    ]);
  });

  it("shows that Raft commits a write in one round trip to its followers", async () => {
    const { sequences } = await diagramsOf(
      scenario(`
cluster: { program: raft, nodes: 3, disk: { fsyncLatency: 0 } }
workload: { clients: 1, mix: { write: 100 }, rate: 2/s }
network: { latency: 1ms }
run: { until: 10s }`),
    );
    expect(linesOf(sequences[0]!).map((line) => line.replaceAll(/\bn\d/g, "n"))).toEqual([
      "c1 ->> n : write (+0 ms)",
      "n -) n : AppendEntries (+1 ms)",
      "n -) n : AppendEntries (+1 ms)",
      "n -) n : AppendEntriesReply (+2 ms)",
      "n -) n : AppendEntriesReply (+2 ms)",
      "n -->> c1 : ok (+4 ms)",
    ]);
  });

  it("has no sequence without clients", async () => {
    const { architecture, sequences } = await diagramsOf(
      scenario("cluster: { program: raft, nodes: 3 }\nrun: { until: 1s }"),
    );
    expect([architecture.containers.length, sequences]).toEqual([1, []]);
  });
});

it("shows hostile names literally, in Mermaid and in the pictures", async () => {
  const word = fc.constantFrom(
    ..."end par and participant Note as title Rel loop a-x --> ->> \" ' ; : # #59; %% %%{init}%% <br> <b> &amp; ` ** _ $$x$$ \\ \\n ) { } , wrap: fa:fa-user é 日本".split(
      " ",
    ),
  );
  const name = fc
    .tuple(fc.array(word, { minLength: 1, maxLength: 3 }), fc.constantFrom("", " "))
    .map(([words, gap]) => words.join(gap));
  await fc.assert(
    fc.property(name, async (text) => {
      const container = { name: text, kind: "store", program: "raft", count: 1, spares: 0 } as const;
      const steps = [{ kind: "call", from: 0, to: 1, text, afterUs: 0 }] as const;
      const request = {
        kind: "successful",
        startUs: 0,
        endUs: 1,
        error: undefined,
        omitted: 0,
      } as const;
      for (const [diagram, expected] of [
        [containerDiagram({ containers: [container], calls: [] }), [text]],
        [sequenceDiagram({ ...request, participants: ["client", text], steps }), [text, `${text} (+0 ms)`]],
      ] as const) {
        // Mermaid wraps long labels at spaces.
        const squeeze = (texts: readonly string[]): string[] => texts.map((one) => one.replaceAll(" ", ""));
        expect(squeeze(await renderedTexts(diagram.mermaid))).toEqual(
          expect.arrayContaining(squeeze(expected)),
        );
        expect(textsOf(diagram.svg)).toEqual(expect.arrayContaining([...expected]));
      }
    }),
    { numRuns: scaledRuns(2_000), seed: 1 },
  );
});
