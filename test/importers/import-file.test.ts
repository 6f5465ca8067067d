import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatInputError, parseDuration } from "../../src/base/index.ts";
import { importFile, type ImportOptions } from "../../src/importers/index.ts";
import { createRun, dataOf, parseScenario, valueAtPath } from "../../src/scenario/index.ts";
import { isThorough } from "../thorough.ts";

const CLUSTER = `# Our cluster.
lightcone: 2
title: Cluster
cluster: { nodes: 5, program: raft } # five nodes
workload: { clients: 2, rate: 10/s }
run: { until: 20s }
`;

function tryImport(text: string, options: Partial<ImportOptions> = {}, scenario = CLUSTER, file = "in.csv") {
  return importFile(
    { file, text },
    { file: "s.yaml", text: scenario },
    { as: "faults", ...options },
    (edited) => {
      const parsed = parseScenario(edited, "s.yaml");
      return Promise.resolve(parsed.ok ? [] : parsed.error);
    },
  );
}

async function imported(...args: Parameters<typeof tryImport>) {
  const result = await tryImport(...args);
  if (!result.ok) throw new Error(result.error.map(formatInputError).join("\n"));
  const data = dataOf(result.value.text);
  return { ...result.value, at: (...path: string[]) => valueAtPath(data, path) };
}

async function errorsOf(...args: Parameters<typeof tryImport>): Promise<string> {
  const result = await tryImport(...args);
  return result.ok ? "" : result.error.map(formatInputError).join("\n");
}

const prometheus = (...series: [job: string, values: [number, string][]][]): string =>
  JSON.stringify(
    {
      status: "success",
      data: { resultType: "matrix", result: series.map(([job, values]) => ({ metric: { job }, values })) },
    },
    undefined,
    1,
  );

it("warns about a nemesis operation that failed on one node", async () => {
  const { notes } = await imported(`{:type :info, :f :kill, :value nil, :process :nemesis, :time 1000000000}
{:type :info, :f :kill, :value {"n1" :killed, "n2" "error: ssh failed"}, :process :nemesis, :time 1100000000}`);
  expect(notes.join()).toContain("1 operation ended with an error (from line 2)");
});

describe("a CSV timeline", () => {
  it.each([
    ["20240301225210", "20240301225310"],
    ["202403012252", "202403012253"],
    ["11:59:30 AM", "12:00:30 PM"],
    ["11:59:30 pm UTC", "12:00:30 am UTC"],
  ])("reads %s and %s as one minute apart", async (first, second) => {
    const { at } = await imported(`${first},n1,crash\n${second},n1,up`);
    expect(at("faults")).toEqual([
      { at: "10s", crash: "n1" },
      { at: "70s", restart: "n1" },
    ]);
  });

  it.each([
    ["1m30s", "90s"],
    ["T+1h5m", "3900s"],
    ["1h 1min 0.5s", "3660.5s"],
  ])("reads the duration %s", async (text, time) => {
    const { at } = await imported(`${text},n1,crash`);
    expect(parseDuration(String(at("faults", "0", "at")))).toEqual(parseDuration(time));
  });

  it.each([
    ["99990301225210,n1,crash", /unreadable time/],
    ["08:00,n1,crash\n21:00,n1,restart", /ambiguous time/],
  ])("does not guess the times in %j", async (text, expected) => {
    expect(await errorsOf(text)).toMatch(expected);
  });

  it("reads durations, ends a pause with `up`, and names the columns that it ignores", async () => {
    const { at, notes } = await imported(
      "time,node,event,duration,author\n1,n1,crash,5,x\n2,n2,freeze,,x\n3,n2,up,,x",
    );
    expect(at("faults")).toEqual([
      { at: "1s", crash: "n1", for: "5s" },
      { at: "2s", pause: "n2" },
      { at: "3s", resume: "n2" },
    ]);
    expect(notes).toContain('Ignored the column "author".');
  });

  it("resumes each node of a paused group, and renames the target of a command", async () => {
    const text = "1,n1 b,pause\n2,n1,up\n3,b,up\n4,n1,admin command transfer-leadership target b";
    const { at } = await imported(text, { rename: "b=n2" });
    expect((at("faults") as object[]).slice(1)).toEqual([
      { at: "2s", resume: "n1" },
      { at: "3s", resume: "n2" },
      { at: "4s", admin: "n1", command: "transfer-leadership", target: "n2" },
    ]);
  });

  it("reads durations in the form h:mm:ss", async () => {
    const rows = "1,n1,crash,00:05:00\n2,n2,pause,25:00:01.5\n3,n3,pause for 0:00:07,";
    expect((await imported(`time,node,event,duration\n${rows}`)).at("faults")).toEqual([
      { at: "1s", crash: "n1", for: "300s" },
      { at: "2s", pause: "n2", for: "90001500ms" },
      { at: "3s", pause: "n3", for: "7s" },
    ]);
  });

  it("restarts a crashed leader with the repair that also ends an isolation", async () => {
    const { at } = await imported("1,leader,crash\n2,n3,isolate\n5,all,up");
    expect(at("faults")).toContainEqual({ at: "5s", restart: "all" });
  });

  it("heals the isolation of several nodes", async () => {
    const { at } = await imported("1,n1 n2,isolate\n5,n1 n2,heal");
    expect(at("faults")).toEqual([{ at: "1s", isolate: ["n1", "n2"], for: "4s" }]);
  });

  it("gives the same faults if the newest row is first", async () => {
    const rows = ["1,n1,crash", "5,n2,crash", "5,n2,up", "9,n1,up"];
    const [oldest, newest] = await Promise.all(
      [rows, rows.toReversed()].map((all) => imported(all.join("\n"))),
    );
    expect(newest!.at("faults")).toEqual(oldest!.at("faults"));
  });

  it("shortens the crash of a leader that is repaired before its duration ends", async () => {
    const { at } = await imported("1,leader,crash for 2min\n11,leader,up");
    expect(at("faults")).toEqual([{ at: "1s", crash: "leader", for: "10s" }]);
  });

  it("ends the crash of a leader and the isolation of a node with a duration", async () => {
    expect((await imported("1,leader,crash\n2,n5,isolate\n4,leader,up\n7,n5,heal")).at("faults")).toEqual([
      { at: "1s", crash: "leader", for: "3s" },
      { at: "2s", isolate: "n5", for: "5s" },
    ]);
  });

  it.each([
    ["1,n1,crash\n2,n1,pause", "n1"],
    ["1,n1,pause\n2,n1,crash", "n1"],
    ["1,all,crash\n2,n1,pause", "n1"],
    ["1,n1,crash\n2,all,pause", "all"],
    ["1,n1,isolate\n2,n1,crash", "n1"],
    ["1,n1,partition\n2,n1,pause", "n1"],
  ])("brings a node back with `up` after %j", async (rows, target) => {
    const { text, at } = await imported(`${rows}\n3,${target},up`);
    const parsed = parseScenario(text, "s.yaml");
    if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
    const run = createRun(parsed.value);
    run.advance();
    expect(run.cluster.nodes[0]).toMatchObject({ name: "n1", status: "up" });
    expect(at("faults", "0", "for")).toBe(/isolate|partition/.test(rows) ? "2s" : undefined);
  });

  it.each([
    ["1,leader,crash\n5,leader,crash\n9,leader,restart", /^No row ends the fault of "leader" in line 1,/m],
    ["1,n1,crash for 1s every 10s\n35,n1,up", /does not end the crash in line 1, which repeats/],
    ["1,n1 -> n2,packet-loss probability 0.5\n5,n1,up", /does not end the link fault in line 1/],
    ["1,bridge,partition\n5,n1,up", /does not end the link fault in line 1/],
    ["1,n1,slow-node factor 2\n5,n1,restart", /No earlier row stops "n1", so the "restart" in line 2/],
    ["1,n1,pause\n5,n1,restart", /does not end the pause in line 1/],
    ["1,n1 | n2,partition\n5,n1,up", /"up" in line 2 does not end the link fault in line 1/],
  ])("warns about a fault that outlasts its repair in %j", async (rows, expected) => {
    expect((await imported(rows)).notes.join("\n")).toMatch(expected);
  });

  const SYSTEMS = `lightcone: 2
title: T
services: { db: { program: raft, nodes: 3 }, dbproxy: { calls: db } }
clients: { app: { calls: dbproxy, rate: 1/s } }
network: { regions: { east: [db1, db2] } }
run: { until: 10s }`;

  it.each([
    ["1,db1,isolate\n2,db2,isolate\n3,dbproxy1,isolate\n5,db,up", ["4s", "3s", undefined]],
    ["1,db1,isolate\n2,db2,isolate\n5,db1 db2,up", ["4s", "3s"]],
    ["1,db1,isolate\n2,db3,isolate\n5,east,heal", ["4s", undefined]],
    ["1,db1,isolate for 40s\n5,db1,up", ["4s"]],
    ["1,db1,isolate for 40s\n5,db1,heal", ["4s"]],
    ["1,db1,isolate for 2s\n5,db1,up", ["2s", undefined]],
    ["1,db1,slow-node factor 10\n2,db2,disk-stall\n3,dbproxy1,disk-stall\n5,db,up", ["4s", "3s", undefined]],
    ["1,db1,slow-node factor 10\n2,db1,crash\n5,db1,start", ["4s", undefined, undefined]],
    ["1,db1,disk-stall for 40s\n5,db1,up", ["4s"]],
    ["1,db1,disk-stall for 2s\n5,db1,up", ["2s", undefined]],
    ["1,db1,disk-stall\n5,db1,up\n7,db1,up", ["4s", undefined]],
    ["1,db1 | db2,partition\n2,db1 | db3,partition\n5,db1 | db2,heal", ["4s", undefined]],
    ["1,db.leader,crash\n2,db3,isolate\n5,db3,up", [undefined, "3s", undefined]],
    ["1,db1,crash\n2,db3,isolate\n5,db3,up", [undefined, "3s"]],
    ["1,db1 -> db2,cut for 40s\n5,db1 -> db2,heal", ["4s"]],
    ["1,db1 -> db2,cut\n2,db2 -> db1,cut\n5,db1->db2,heal", ["4s", undefined]],
  ])("ends the faults that a repair covers in %j", async (rows, spans) => {
    const { at, notes } = await imported(rows, {}, SYSTEMS);
    expect((at("faults") as { for?: string }[]).map((fault) => fault.for)).toEqual(spans);
    expect(notes.join()).not.toContain("does not end");
  });

  it.each(["crash", "pause", "isolate", "disk-stall"])(
    "ends one %s of a role with each repair",
    async (kind) => {
      const rows = `1,db.leader,${kind}\n2,db.leader,${kind}\n5,db.leader,up\n9,leader,up`;
      expect((await imported(rows, {}, SYSTEMS)).at("faults")).toMatchObject([{ for: "8s" }, { for: "3s" }]);
    },
  );

  it.each([
    ["1,db.leader,isolate\n2,db.leader,isolate\n5,db.leader,heal\n9,db.leader,heal", ["8s", "3s"]],
    ["1,db.leader,crash\n2,db.follower,crash\n5,db.leader db.follower,up", ["4s", "3s"]],
    ["1,db.leader db.follower,crash\n5,db.follower db.leader,up", ["4s"]],
    ["1,db.followers,crash\n5,db.followers,up", ["4s"]],
    ["1,db.leader,crash\n2,db3,isolate\n5,db.leader db3,up", ["4s", "3s"]],
    ["1,db.leader,crash\n2,db.leader,pause\n5,db.leader,restart\n9,db.leader,resume", ["4s", "7s"]],
    ["1,db1 | db2 db3,partition\n5,db3 db2 | db1,heal", ["4s"]],
    ["1,db1,isolate for 4s\n5,db1,heal", ["4s"]],
    ["1,db1,isolate\n5,db1 | rest,heal", ["4s"]],
    ["1,db1 -> db2,cut\n5,db1 db2,up", ["4s"]],
    ["1,db1 -> db2,duplicate probability 50%\n5,db1 -> db2,heal", ["4s"]],
    ["1,db1 -> db2,slow-link add 5ms\n5,db1 -> db2,up", ["4s"]],
    ["1,db1,disk-lose-writes\n2,db1,clock-drift by 100ppm\n5,db1,up", ["4s", "3s"]],
    ["1,db.leader,pause\n2,db.leader,crash\n5,db.leader,up\n9,db.leader,up", ["8s", "3s"]],
    ["1,db.leader,crash for 4s\n5,db.leader,up", ["4s"]],
  ])("matches the repairs in %j without a warning", async (rows, spans) => {
    const { at, notes } = await imported(`${rows}\n`, {}, SYSTEMS);
    expect((at("faults") as { for?: string }[]).map((fault) => fault.for)).toEqual(spans);
    expect(notes.join()).not.toContain(" line ");
  });

  it.each([
    ["1,db2,crash\n1,db1,isolate\n5,db1 bd2,up", /^in.csv:3:3: unknown node "bd2"[^]*"db2"/],
    ["1,db1,isolate\n1,db2,isolate\n5,db1 bd2,heal", /^in.csv:3:3: .*none of "bd2" is in effect[^]*"db2"/],
    ["1,db.leader,crash\n5,db.leader,resume", /no earlier fault of "db.leader"/],
    ["1,db1,crash\n5,db.leader,up", /no earlier fault of "db.leader"/],
    ["1,db.leader db.follower,crash\n5,db.leader,up", /only a part of the fault of "db.leader" in line 1/],
    ["1,db.leader,crash\n5,db.leader,restart every 10s until 40s", /cannot have "every"/],
    ["1,db1 -> db2,down", /"down" applies to nodes, but "db1 -> db2" is a link/],
    ["1,db1 | db2,cut", /does not apply to groups/],
    ["1,db.leader | db.follower,partition\n5,db.leader db.follower,up", /only a part/],
    ["1,db.leader,crash for 1s\n5,db.leader,up\n6,db.leader,up", /^in.csv:3:3: no earlier fault/],
    ["1,db.leader,crash every 10s for 2s\n5,db.leader,up", /in line 1 repeats/],
    ["1,db1,isolate\n5,db1,heal for 5s", /cannot have "for"/],
    ["1,db1 | db2 db3,partition\n5,db1 db2 | db3,heal", /is in effect/],
  ])("rejects the repair in %j", async (rows, expected) => {
    expect(await errorsOf(rows, {}, SYSTEMS)).toMatch(expected);
  });

  it("notes a repair that follows the end of its fault", async () => {
    const { notes } = await imported("1,db1,isolate for 2s\n5,db1,heal", {}, SYSTEMS);
    expect(notes.join()).toContain("the duration of the fault in line 1 ends earlier");
  });

  it("starts each node of a row in the way that it needs", async () => {
    expect((await imported("1,db1,pause\n5,db1 db2,up", {}, SYSTEMS)).at("faults")).toMatchObject([
      { pause: "db1" },
      { resume: "db1" },
      { restart: "db2" },
    ]);
  });

  it.each(["rate (rpm)", "rate [req / min]", "rate (ops per minute)"])(
    "reads the column %s as a rate per minute",
    async (name) => {
      const { at } = await imported(`time,${name}\n0,1200\n10,600\n`, { as: "load" });
      expect(at("workload", "rate", "0")).toEqual(["0s", "20/s"]);
    },
  );

  it.each(["requests_per_minute", "kreq/s", "rate (avg)"])(
    "says which unit it assumes for the column %s",
    async (name) => {
      const { notes, at } = await imported(`time,${name}\n0,1200\n10,600\n`, { as: "load" });
      expect(at("workload", "rate", "0")).toEqual(["0s", "1200/s"]);
      expect(notes.join()).toContain("Values without a unit were read as req/s");
    },
  );

  it("reads neither a minimum nor milliseconds as a larger unit", async () => {
    const { at } = await imported("time,latency (min)\n0,2\n10,3 MS\n", { as: "latency-p50" });
    expect(at("view", "observed", "latency-p50")).toEqual([
      ["0s", 2],
      ["10s", 3],
    ]);
  });

  it("says nothing about the column's unit if every value has its own", async () => {
    const { notes } = await imported("time,rate (req/min)\n0,600/s\n10,1200/s\n", { as: "load" });
    expect(notes).toEqual(["Imported 2 samples as load, with a peak of 1200 req/s."]);
  });

  it.each([
    ["p99 (ms)", "load"],
    ["rate (k req/s)", "load"],
    ["rate (req/week)", "load"],
    ["errors (%)", "latency-p99"],
    ["errors (req/s)", "availability"],
  ])("rejects the column %s as %s", async (name, as) => {
    expect(await errorsOf(`time,${name}\n0,10\n10,20\n`, { as })).toMatch(
      /^in.csv:1:1: the unit .* does not convert/,
    );
  });

  it("warns about a counter", async () => {
    expect((await imported("time,requests_total\n0,600\n10,1200\n", { as: "load" })).notes.join()).toContain(
      "looks like a counter",
    );
  });

  it("reads the link of a message fault", async () => {
    expect((await imported("1,n1 -> n2,drop-message sent 999ms")).at("faults")).toEqual([
      { at: "1s", "drop-message": ["n1", "n2"], sent: "999ms" },
    ]);
  });

  it.runIf(isThorough)("leaves each node in the state that its last rows describe", async () => {
    const targets = {
      db1: ["db1"],
      db2: ["db2"],
      "db2 db3": ["db2", "db3"],
      east: ["db1", "db2"],
      db: ["db1", "db2", "db3"],
    };
    const events = ["crash", "pause", "up", "restart", "resume", "crash for 2500ms"];
    const row = fc.tuple(fc.constantFrom(...Object.entries(targets)), fc.constantFrom(...events));
    const property = fc.property(fc.array(row, { minLength: 1, maxLength: 7 }), async (rows) => {
      const expected = ["db1", "db2", "db3"].map((node) => {
        let [downUntil, isPaused] = [0, false];
        for (const [at, [[, nodes], event]] of rows.entries()) {
          if (!nodes.includes(node)) continue;
          if (event.startsWith("crash"))
            downUntil = Math.max(downUntil, event === "crash" ? Infinity : at + 2.5);
          if (event === "up" || event === "restart") downUntil = 0;
          if (event !== "restart") isPaused = event === "pause" && downUntil <= at;
        }
        return downUntil === Infinity ? "down" : isPaused ? "paused" : "up";
      });
      const csv = rows.map(([[target], event], at) => `${at + 1},${target},${event}`).join("\n");
      const parsed = parseScenario((await imported(csv, {}, SYSTEMS)).text, "s.yaml");
      if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
      const run = createRun(parsed.value);
      run.advance();
      expect(run.cluster.nodes.slice(0, 3).map(({ status }) => status)).toEqual(expected);
    });
    await fc.assert(property, { numRuns: 400, seed: 1 });
  });

  it("warns if a repair covers only some of the nodes of a disk stall", async () => {
    const { notes } = await imported("1,db,disk-stall\n5,db1,up", {}, SYSTEMS);
    expect(notes.join()).toContain('The "up" in line 2 does not end the disk-stall in line 1');
  });

  it("warns if a repair covers only a part of an isolated system", async () => {
    const { notes } = await imported("1,db,isolate\n5,db1,up", {}, SYSTEMS);
    expect(notes.join()).toContain("does not end the link fault in line 1");
  });

  it("ignores quotes in comments, and still counts their lines", async () => {
    const rows = 'time,target,event\n# ask,"the DBA\n1,n1,crash\n2,n2,crash\n  # disk,5"\n3,n3,crash';
    expect((await imported(rows)).at("faults")).toHaveLength(3);
    expect(await errorsOf(`${rows}\n\n#\n4,nn4,crash`)).toMatch(/^in.csv:9:3: /);
  });

  it("ends two crashes of a role with two repairs", async () => {
    const { at } = await imported("1,leader,crash\n5,leader,crash\n8,leader,up\n9,leader,up");
    expect(at("faults")).toMatchObject([{ for: "8s" }, { for: "3s" }]);
  });

  it("keeps notes from before the run, and replaces those of an earlier timeline", async () => {
    const { at, text } = await imported("10:00,n2,note deployed,v2\n10:01,n1,crash");
    expect(at("view", "incident", "notes")).toEqual([["-50s", "n2: deployed: v2"]]);
    expect((await imported("10:01,n1,crash", {}, text)).at("view", "incident", "notes")).toEqual([]);
  });

  it("resumes a node that was paused through a selector", async () => {
    expect((await imported("1,all,pause\n2,n1,up")).at("faults", "1")).toEqual({ at: "2s", resume: "n1" });
  });

  it.each(['1,n1,crash,"see\n#4521"', "1,n1,crash,disk full; paged"])(
    "reads the comment in %j",
    async (text) => {
      expect((await imported(text)).at("faults")).toEqual([{ at: "1s", crash: "n1" }]);
    },
  );

  it.each([
    ["time,node,event,for\n1,n1,pause for 5s,60s", {}, /already has a duration/],
    ["time,node,event,for\n1,n1,pause,05:00", {}, /"05:00" can mean hours or minutes[^]*0:05:00/],
    ["1,n1 -> n2,cut\n2,partitions,heal\n3,n1 -> n2,heal", {}, /none on "n1 ?-> ?n2" is in effect/],
    ["1,n1,pause for 5s for 50s", {}, /unreadable event/],
    ["time,node,event,duration (min)\n1,n1,crash,5", {}, /give each value its unit/],
    ["1,n1 -> n2,partition", {}, /no direction\n.*"cut"/],
    [
      "target,event,time\nn1,crash,1709333530\nn1,up,1709333540\nn2,crash,170933355",
      {},
      /^in.csv:4:10: "170933355" is more than a year away/,
    ],
    ["O0:00:00,500\n00:00:10,50", { as: "load" }, /^in.csv:1:1: unreadable time/],
    ["20:00,n1,crash\n09:00,n1,up", {}, /ambiguous time/],
    ["2024-03-01T10:00:0Z,900\n2024-03-01T10:00:10Z,50", { as: "load" }, /^in.csv:1:1: unreadable time/],
  ])("rejects %j instead of guessing", async (text, options, expected) => {
    expect(await errorsOf(text, options)).toMatch(expected);
  });

  it("warns if a later import adds a speedup", async () => {
    const first = await imported("22:52:10,n1,crash");
    const { notes } = await imported("22:52:10,5\n22:53:10,9", { as: "load", speedup: 10 }, first.text);
    expect(notes).toContainEqual(expect.stringContaining("the speedup has changed"));
  });

  it("becomes the faults, in order of time and across midnight", async () => {
    const { at, text } = await imported(`\ufeffEvent,Time,Target,Comment\r
kill,23:59:50 UTC,n1,"Power, lost"\r
note,23:59:55 UTC,,Paged\r
pause for 30s,00:00:30 UTC,n2 n3\r
partition,00:00:05Z,n4 | n5 n2\r
slow-link add=5ms,00:00:31 UTC,n4 -> n5\r
heal,00:00:32 UTC,\r
`);
    expect(at("faults")).toEqual([
      { at: "10s", crash: "n1" },
      { at: "25s", partition: [["n4"], ["n5", "n2"]] },
      { at: "50s", pause: ["n2", "n3"], for: "30s" },
      { at: "51s", "slow-link": ["n4", "n5"], add: "5ms" },
      { at: "52s", heal: "all" },
    ]);
    expect(at("run", "until")).toBe("90s");
    expect(at("view", "incident", "notes")).toEqual([
      ["10s", "Power, lost"],
      ["15s", "Paged"],
    ]);
    for (const comment of ["# Our cluster.", "# five nodes", "# 23:59:50 UTC"])
      expect(text).toContain(comment);
  });

  it("disables the scenario's faults and keeps their comments", async () => {
    const scenario = `${CLUSTER}faults:\n  # The old trigger.\n  - { at: 1s, crash: n2 } # old\n`;
    const { at, text } = await imported("2s;db-a;crash", { rename: "db-a=n1" }, scenario);
    expect(at("faults")).toEqual([
      { at: "1s", crash: "n2", disabled: true },
      { at: "2s", crash: "n1" },
    ]);
    expect(text).toMatch(/# The old trigger\.\n.*# old\n/);
  });

  it.each([
    [
      "1s,n1,crash\n2s,n22,crash",
      /^in\.csv:3:4: unknown node "n22"; .*--rename n22=n2\n {2}did you mean "n2"/,
    ],
    ["1s,n1 | n2,partition\n2s,n1,heal", /^in\.csv:3:4: .*to end the fault in line 2, repeat its target/],
    ["1s,n1,crsah", /^in\.csv:2:7: unknown event "crsah"\n {2}did you mean "crash"/],
    ["1s,n1,pause fro 2s", /^in\.csv:2:7: .*\n {2}did you mean "for"/],
    ["1s,n1,the pager fired twice", /^in\.csv:2:7: unreadable event/],
    [
      "2024-03-01T10:00:00Z,n1,crash\n2024-03-01T12:05:00+02:00,n1,restart",
      /^in\.csv:3:1: mixed time zones.*\n {2}did you mean "2024-03-01T10:05:00Z"/,
    ],
    [
      "10:00 PST,n1,crash\n10:05,n1,restart",
      /^in\.csv:3:1: mixed time zones.*\n {2}did you mean "10:05:00 PST"/,
    ],
    ["10:00,n1,crash\n5s,n1,restart", /^in\.csv:3:1: mixed time formats/],
    ["2023-02-29 10:00,n1,crash", /^in\.csv:2:1: unreadable time/],
    [
      '1s,n1,"note\nin two lines"\n\n# a comment\nsoon,n1,crash\n2s,n1',
      /^in\.csv:6:1: unreadable time.*\nin\.csv:7:1: this row has 2 fields/s,
    ],
    ['1s,n1,"cra', /^in\.csv:2:7: this quoted field has no closing quote/],
    ["", /^in\.csv: the file has no faults/],
  ])("locates the error in %j", async (rows, expected) => {
    expect(await errorsOf(`time,target,event\n${rows}`)).toMatch(expected);
  });

  it("locates errors in a scenario in flow style", async () => {
    const json = JSON.stringify({ ...dataOf(CLUSTER), faults: [{ at: "1s", crash: "n1" }] });
    expect(await errorsOf("1s,n1,crash\n2s,n9,crash\n3s,n2,crash", {}, json)).toMatch(
      /^in\.csv:2:4: unknown node/,
    );
  });

  it("imports 10,000 rows", async () => {
    const rows = Array.from({ length: 10_000 }, (_, at) => `${at},n${1 + (at % 5)},pause for 100ms`);
    const faults = (await imported(rows.join("\n"))).at("faults") as unknown[];
    expect([faults.length, faults.at(-1)]).toEqual([10_000, { at: "9999s", pause: "n5", for: "100ms" }]);
  });

  it("accepts the example in the documentation", async () => {
    const csv = /```csv\n(.*?)```/s.exec(readFileSync("docs/incidents.md", "utf8"))![1]!;
    const scenario = `lightcone: 2\ntitle: T\nservices: { postgres: { program: primary-backup, nodes: 3 } }
clients: { users: { calls: postgres, rate: 5/s } }\nrun: { until: 1s }`;
    expect((await imported(csv, {}, scenario)).at("faults")).toHaveLength(4);
  });
});

/** Each step is an invocation, and a completion half a second later. */
const history = (...steps: [seconds: number, f: string, invoked: string, result: string][]): string =>
  steps
    .flatMap(([seconds, f, ...values]) =>
      values.map(
        (value, at) =>
          `{:type :info, :process :nemesis, :f :${f}, :value ${value}, :time ${(seconds + at / 2) * 1e9}}\n`,
      ),
    )
    .join("");

const HISTORY = history(
  [1, "start-partition", ":majority", '[:isolated {"n1" #{"n3"}, "n2" #{"n3"}, "n3" #{"n1" "n2"}}]'],
  [2, "stop-partition", "nil", ":network-healed"],
  [3, "kill", ":one", '{"n2" :killed}'],
  [4, "start", ":all", '{"n1" :already-running, "n2" :started}'],
  [5, "bump-clock", '{"n1" -250}', '{"n1" -250}'],
  [6, "strobe-clock", '{"n1" {:delta 4}}', '{"n1" {:delta 4}}'],
  [7, "reset-clock", '["n1" "n2"]', '["n1" "n2"]'],
  [8, "start", "nil", '"Cut off {:n4 #{:n5}}"'],
  [9, "stop", "nil", '"fully connected"'],
  [10, "start", "nil", '{"n3" [:paused "db"]}'],
  [11, "stop", "nil", '{"n3" [:resumed "db"]}'],
);

describe("a Jepsen history", () => {
  it("becomes the faults, and reports what has no equivalent", async () => {
    const { at, notes } = await imported(HISTORY, {}, CLUSTER, "history.edn");
    expect(at("faults")).toEqual([
      { at: "1s", partition: [["n1", "n2"], ["n3"]] },
      { at: "2.5s", heal: "partitions" },
      { at: "3s", crash: "n2" },
      { at: "4.5s", restart: "n2" },
      { at: "5s", "clock-step": "n1", by: "-250ms" },
      { at: "7s", "clock-step": "n1", by: "250ms" },
      // A grudge lists the nodes whose packets a node drops.
      { at: "8s", cut: [["n5"], ["n4"]] },
      { at: "9.5s", heal: "partitions" },
      { at: "10s", pause: "n3" },
      { at: "11.5s", resume: "n3" },
    ]);
    expect(notes.join()).toContain('1 "strobe-clock" operation (from line 11)');
  });

  it("reports an operation that ended with an error", async () => {
    const entry = '{:type :info, :f :kill, :value ["n3"], :process :nemesis, :time 1000000000';
    const { notes } = await imported(`${entry}}\n${entry}, :error "ssh failed"}`, {}, CLUSTER, "history.edn");
    expect(notes.join()).toContain("1 operation ended with an error (from line 2)");
  });

  it("is read from JSON, with the line of an unknown node", async () => {
    const json = (node: string): string =>
      ["one", { [node]: "killed" }]
        .map((value) => JSON.stringify({ process: "nemesis", type: "info", f: "kill", value, time: 1e9 }))
        .join("\n");
    expect((await imported(json("n1"), {}, CLUSTER, "h.json")).at("faults")).toEqual([
      { at: "1s", crash: "n1" },
    ]);
    expect(await errorsOf(json("n11"), {}, CLUSTER, "h.json")).toMatch(/^h\.json:2:1: unknown node "n11"/);
  });

  it("reports an unknown node once, and a truncated file as such", async () => {
    const text = HISTORY.replaceAll('"n2"', '"db"').repeat(12);
    expect((await errorsOf(text, {}, CLUSTER, "h.edn")).match(/^h\.edn.*/gm)).toEqual([
      expect.stringMatching(/unknown node "db"; .*--rename db=/),
    ]);
    expect(await errorsOf(`${HISTORY}{:type :info, :`, {}, CLUSTER, "h.edn")).toContain("may be truncated");
  });

  it("reads the faults of an exported run", async () => {
    const cut = '"cut n2 to n4 for 800ms"';
    const end = '"end of cut n2 to n4 for 800ms"';
    const { at } = await imported(history([1, "cut", cut, cut], [2, "end", end, end]), {}, CLUSTER, "h.edn");
    expect(at("faults")).toEqual([{ at: "1s", cut: ["n2", "n4"], for: "800ms" }]);
  });
});

describe("a time series", () => {
  it("drives the load: the run has as many arrivals as the area under the samples", async () => {
    const scenario = CLUSTER.replace("clients: 2", "clients: 1, arrivals: constant");
    const { text } = await imported(
      "Time,a,b\n10:00,1,0\n10:01,1,400\n10:02,1,NaN\n10:03,1,0\n",
      { as: "load", select: "b", speedup: 6, multiply: 0.1 },
      scenario,
    );
    const parsed = parseScenario(`${text}metrics: [operations]\n`, "s.yaml");
    if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
    const run = createRun(parsed.value);
    run.advance();
    // A triangle of 30 s and 40/s. The last arrival coincides with the end of the run.
    expect([599, 600]).toContain(run.result().metrics["operations"]);
  });

  it("lines up with an earlier timeline in another time zone, and is cut at the ends of the run", async () => {
    const { text } = await imported("2024-03-01T23:52:20+01:00,n1,crash");
    const startSeconds = Date.UTC(2024, 2, 1, 22, 52, 10) / 1000;
    const values = [-10, 10, 30, 50].map((seconds): [number, string] => [
      startSeconds + seconds,
      String(1 + seconds / 100),
    ]);
    const response = prometheus(["db", []], ["api", values]);
    const { at } = await imported(response, { as: "latency-p99", select: "job=api", multiply: 1000 }, text);
    expect(at("view", "observed")).toEqual({
      "latency-p99": [
        ["0s", 1000],
        ["10s", 1100],
        ["20s", 1200],
      ],
    });
  });

  it("counts the samples that it skips", async () => {
    const values = ["5", "NaN", "+Inf", "+Inf", "5"].map((value, at): [number, string] => [
      1709333530 + at,
      value,
    ]);
    expect((await imported(prometheus(["api", values]), { as: "load" })).notes).toContain(
      "Skipped 3 samples without a finite value (1 NaN, 2 +Inf).",
    );
  });

  it("reports an unknown target once", async () => {
    expect((await errorsOf("0s,1", { as: "queue-length of m1" })).match(/^s\.yaml/gm)).toHaveLength(1);
  });

  it("averages 10,000 samples", async () => {
    const rows = Array.from({ length: 10_000 }, (_, at) => `${at}ms,${3 * at}`);
    const points = (await imported(rows.join("\n"), { as: "goodput" })).at("view", "observed", "goodput") as [
      string,
      number,
    ][];
    expect(points.length).toBeLessThanOrEqual(500);
    // The means of a straight line lie on it.
    for (const [time, value] of points.slice(1, -1))
      expect(value).toBeCloseTo(3000 * Number.parseFloat(time), 1);
  });

  /** Imports a load, and returns its points and the area under them. */
  async function loadOf(rows: readonly string[]) {
    const { at } = await imported(rows.join("\n"), { as: "load" });
    const points = (at("workload", "rate") as [string, string][]).map(([time, rate]) => ({
      time: Number.parseFloat(time),
      rate: Number.parseFloat(rate),
    }));
    const areas = points
      .slice(1)
      .map(({ time, rate }, before) => ((time - points[before]!.time) * (rate + points[before]!.rate)) / 2);
    return { points, requests: areas.reduce((total, area) => total + area) };
  }

  it("keeps a long outage that only two of 10,000 samples mark", async () => {
    const seconds = Array.from({ length: 13_600 }, (_, at) => at).filter((at) => at <= 5000 || at >= 8599);
    const { points, requests } = await loadOf(
      seconds.map((at) => `${at}s,${at === 5000 || at === 8599 ? 0 : 100}`),
    );
    const during = points.filter(({ time }) => time > 5010 && time < 8590);
    expect(new Set(during.map(({ rate }) => rate))).toEqual(new Set([0]));
    expect(requests).toBeCloseTo(100 * (13_599 - 3_600), -1);
  });

  it("does not stretch a spike in the first sample", async () => {
    const rows = Array.from({ length: 3000 }, (_, at) => `${at}s,${at === 0 ? 5001 : 1}`);
    expect((await loadOf([...rows, "86400s,1"])).requests).toBeCloseTo(86_400 + 2500, -1);
  });

  it("points out a last row that may be cut off", async () => {
    const hint = expect.stringContaining("has no line break") as string;
    expect((await imported("0s,1\n1s,20", { as: "load" })).notes).toContainEqual(hint);
    expect((await imported("0s,1\n1s,200\n", { as: "load" })).notes).not.toContainEqual(hint);
  });

  it.each([
    ["p99 (s)", "latency-p99", 1500],
    ["rate [req/min]", "goodput", 0.025],
    ["rate (avg)", "goodput", 1.5],
  ])("applies the unit in the column name %s", async (name, as, value) => {
    const { at } = await imported(`time,${name}\n0s,1.5\n`, { as });
    expect(at("view", "observed", as)).toEqual([["0s", value]]);
  });

  it("does not echo control characters", async () => {
    expect(await errorsOf("0s,1\n1s,2\u0000\u00003", { as: "load" })).toContain("2\ufffd\ufffd3");
  });

  it.each<[string, string[], number[]]>([
    ["goodput", ["1.2 K", "3K req/s", "120 ops/m", "2 Mil", "1e3"], [1200, 3000, 2, 2e6, 1000]],
    ["latency-p99", ["35 ms", "1.5 s", "250 µs", "2 mins", "7"], [35, 1500, 0.25, 120_000, 7]],
    ["goodput", ["120 req/min", "60 rpm", "3 requests/sec", "7200/h"], [2, 1, 3, 2]],
    ["availability", ["12%", "99.5 %"], [12, 99.5]],
    ["goodput", ["1,234", "1.234", "0,5", "1.234,5", "1,2 K"], [1.234, 1234, 0.5, 1234.5, 1200]],
    ["goodput", ["1,234", "1.234", "0.5"], [1234, 1.234, 0.5]],
  ])("reads %s from the formatted values %j", async (as, values, expected) => {
    const { at } = await imported(values.map((value, row) => `${row}s;${value}`).join("\n"), { as });
    expect(at("view", "observed", as)).toEqual(expected.map((value, row) => [`${row}s`, value]));
  });

  it.each<[string, Partial<ImportOptions>, RegExp]>([
    ["0s;1,234", { as: "load" }, /decimals or thousands\n {2}expected: 1234, 1\.234/],
    ["0s;1,5\n1s;2.5", { as: "load" }, /^in\.csv:2:4: .*decimal mark is ","/],
    ["0s,35 ms", { as: "load" }, /"ms" does not convert to req\/s/],
    ["0s,-1", { as: "load" }, /a number of at least 0/],
    ["0s,1\n1s,12 req", { as: "load" }, /^in\.csv:2:4: unreadable value "12 req"/],
    ["0s,1\n0s,2", { as: "load" }, /^in\.csv:2:1: .*already has a value in line 1/],
    [
      "time,reads,writes\n0s,1,2",
      { as: "load" },
      /2 series; select one with --select\n {2}expected: reads, writes/,
    ],
    ["time,reads,writes\n0s,1,2", { as: "load", select: "wirtes" }, /did you mean "writes"/],
    ["0s,1", { as: "godput" }, /^--as: .*\n {2}did you mean "goodput"/],
    ["0s,1", { as: "goodput of c11" }, /did you mean "c1"/],
    ["0s,1", { as: "load", rename: "a=b" }, /^--rename: applies only to faults/],
    ["60s,1", { as: "goodput" }, /no sample is within the run/],
    [prometheus(["api", [[1709333530, "x"]]]), { as: "load" }, /^in\.csv:11:6: unreadable value "x"/],
    [prometheus(["api-canary", [[1709333530, "7"]]]), { as: "load", select: 'job="api"' }, /unknown series/],
    ['{"status":"error","error":"bad query"}', { as: "load" }, /the query failed: bad query/],
    ['{"status":"success","warnings":["store is down"]}', { as: "load" }, /may be incomplete: store is down/],
  ])("rejects %j with %j", async (text, options, expected) => {
    expect(await errorsOf(text, options)).toMatch(expected);
  });
});

it.each([
  [
    "t.csv",
    "faults",
    'time,target,event\n2024-03-01T10:00:00Z,"n1 n2",pause for 2s\n2024-03-01T10:00:09Z,n1 -> n2,cut\n',
  ],
  ["h.edn", "faults", HISTORY.split("\n").slice(0, 3).join("\n")],
  ["p.json", "load", prometheus(["api", [[1709333530, "5"]]])],
])("imports or rejects every truncation of %s", async (file, as, text) => {
  const results = await Promise.all(
    Array.from(text, (_, length) => tryImport(text.slice(0, length), { as }, CLUSTER, file)),
  );
  const blamed = results.flatMap((result) => (result.ok ? [] : result.error[0]!.file));
  expect(new Set(blamed)).toEqual(new Set([file]));
  // Only a format with a closing bracket reveals every truncation.
  expect(blamed.length === results.length).toBe(file === "p.json");
});

describe("a long timeline", () => {
  const rows = (count: number, rest: string): string =>
    Array.from({ length: count }, (_, at) => `${at + 1}s,${rest}`).join("\n");

  it.each(["n1", "n1,crsah"])("counts the errors after the first 20 in rows with %j", async (rest) => {
    const errors = (await errorsOf(rows(150, rest))).match(/^in\.csv.*/gm)!;
    expect(errors.slice(19)).toEqual([expect.stringMatching(/^in\.csv:20:.*error 20 of 150; the rest/)]);
  });

  it("names the row from which it does not fit in a scenario", async () => {
    const rest = `n1,crash,${"x".repeat(10_000)}`;
    expect(await errorsOf(rows(120, rest))).toMatch(/^in\.csv:100:1: .*only the first 99 of its 120 faults/);
    expect(await errorsOf(rows(99, rest))).toBe("");
  });
});
