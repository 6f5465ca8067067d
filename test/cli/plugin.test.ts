import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { createCliSandbox } from "./command.ts";

// Plugins stay registered, and must also load in real worker threads, so each command gets its own process.
const { runAlone, write } = createCliSandbox();

const SCENARIO = resolve("examples/protocol/election.yaml");
const PLUGIN = ["--plugin", resolve("examples/protocol/election.js")];
const IMPORT = `import { defineProgram } from "${pathToFileURL("dist/node/lightcone.js").href}";`;

test("run, sweep and rerun agree on a custom program's fingerprint", () => {
  const single = runAlone("run", SCENARIO, ...PLUGIN, "--seed", "2", "--json");
  const { verdict, fingerprint } = JSON.parse(single.out) as { verdict: string; fingerprint: string };
  expect(verdict).toBe("valid");
  expect(runAlone("sweep", SCENARIO, ...PLUGIN, "--seeds", "2", "--workers", "2", "--rows").out).toContain(
    fingerprint,
  );
  write("result.json", single.out);
  expect(runAlone("rerun", "result.json", ...PLUGIN)).toMatchObject({
    out: expect.stringContaining(fingerprint),
    err: "Reproduced: the new result matches the digest recorded for result.json. The rest of the file was not checked.\n",
  });
  // A result file never loads code.
  expect(runAlone("rerun", "result.json")).toMatchObject({
    code: 3,
    err: expect.stringMatching(/requires --plugin \S*election\.js'?, which defines election\./),
  });
});

test("sweep reports a plugin's metric from worker threads", () => {
  const metric = "votes-cast to 1s";
  const { code, out } = runAlone(
    "sweep",
    SCENARIO,
    ...PLUGIN,
    "--seeds",
    "2",
    "--workers",
    "2",
    "--metric",
    metric,
  );
  expect(code).toBe(0);
  expect(out).toContain(metric);
});

test("rerun warns about a changed plugin, and merge rejects its shards", () => {
  const reexport = `export { default } from "${pathToFileURL(PLUGIN[1]!).href}";`;
  const changed = ["--plugin", write("changed.mjs", reexport)];
  const sweep = ["sweep", SCENARIO, "--seeds", "2", "--workers", "1"];
  runAlone(...sweep, ...PLUGIN, "--shard", "1/2", "--out", "1.json");
  runAlone(...sweep, ...changed, "--shard", "2/2", "--out", "2.json");
  expect(runAlone("rerun", "1.json", ...changed)).toMatchObject({
    code: 0,
    err: expect.stringContaining("a different version of the plugin"),
  });
  expect(runAlone("merge", "1.json", "2.json", ...PLUGIN)).toMatchObject({
    code: 3,
    err: expect.stringContaining("different plugins"),
  });
});

test("fuzz finds a bug in a custom program, and the task thread can load it", () => {
  const flags = [
    "--set",
    "cluster.options.durable=false",
    "--max-runs",
    "500",
    "--workers",
    "1",
    "--out",
    "found.yaml",
  ];
  expect(runAlone("fuzz", SCENARIO, ...PLUGIN, ...flags)).toMatchObject({
    code: 1,
    out: expect.stringContaining("both led term"),
  });
  for (const command of ["validate", "check-determinism", "shrink"])
    expect(runAlone(command, "found.yaml", ...PLUGIN).code, command).toBe(0);
});

test.each([
  [/^plugin.js:2:11: cannot load the plugin: Unexpected token/, "\nconst x = ;"],
  [/^nested.js:3:9: cannot load the plugin: Unexpected token/, 'import "./nested.js";'],
  [/^plugin.js:2:1: cannot load the plugin: missing is not defined/, "\nmissing();"],
  [/^plugin.js:2:1: cannot load the plugin: Cannot find package 'absent'/, '\nimport "absent";'],
  [
    /^plugin.js:2:10: cannot load the plugin: .* export named 'absent'/,
    '\nimport { absent } from "node:fs";',
  ],
  [
    /^plugin.js:2:16: cannot load the plugin: messages: expected an array/,
    `${IMPORT}\nexport default defineProgram({ name: "a" });`,
  ],
  [
    /^plugin.js:2:38: cannot load the plugin: a program named "raft" already exists/,
    `${IMPORT}\nexport default defineProgram({ name: "raft", messages: [], init() {}, onMessage() {} });`,
  ],
  [/^plugin.js: cannot load the plugin: the file exports no program/, "export default {};"],
])("reports %s", (message, source) => {
  write("package.json", '{ "type": "module" }');
  write("nested.js", "\n\nlet x = ;");
  expect(runAlone("run", SCENARIO, "--plugin", write("plugin.js", source))).toMatchObject({
    code: 3,
    err: expect.stringMatching(message),
  });
});

test("exits although a plugin leaves a timer running", () => {
  const source = `${IMPORT}\nsetInterval(() => {}, 1000);\nexport default defineProgram({ name: "a", messages: [], init: () => ({}), onMessage() {} });`;
  expect(runAlone("run", "consensus/first-election", "--plugin", write("timer.mjs", source)).code).toBe(0);
});

test("reports a missing plugin as JSON", () => {
  const { code, out } = runAlone("run", SCENARIO, "--plugin", "absent.js", "--json");
  expect([code, JSON.parse(out)]).toMatchObject([3, { errors: [{ file: "absent.js" }] }]);
});

test.each(["run", "sweep"])("%s reports the source location of an exception in a handler", (command) => {
  write(
    "throws.mjs",
    `${IMPORT}\nexport const a = defineProgram({ name: "a", messages: [], onMessage() {},\n init: () => null.x });`,
  );
  write("a.yaml", "lightcone: 2\ntitle: A\ncluster: { program: a }\nrun: { until: 1s }\n");
  expect(runAlone(command, "a.yaml", "--plugin", "throws.mjs")).toMatchObject({
    code: 4,
    err: expect.stringMatching(/^Unexpected error in a plugin[^]*throws\.mjs:3:/m),
  });
});
