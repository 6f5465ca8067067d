import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { build, type Rolldown } from "vite";
import { strFromU8, unzipSync } from "fflate";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };

// These tests use the package as a user would: the packed tarball is installed into an empty project.
const project = mkdtempSync(join(tmpdir(), "lightcone-package-"));
const installed = join(project, "node_modules/lightcone");

beforeAll(() => {
  // `npm test` has already built the package for other tests.
  const isBuilt = process.env["LIGHTCONE_BUILT"] === "1";
  npm(".", "pack", "--silent", ...(isBuilt ? ["--ignore-scripts"] : []), "--pack-destination", project);
  const tarball = readdirSync(project).find((file) => file.endsWith(".tgz"))!;
  writeFileSync(
    join(project, "package.json"),
    JSON.stringify({ name: "stranger", private: true, type: "module" }),
  );
  npm(project, "install", "--prefer-offline", "--no-audit", "--no-fund", `./${tarball}`);
}, 600_000);
afterAll(() => rmSync(project, { recursive: true }));

test("the CLI prints its version", () => {
  expect(run(project, "npx", "--no", "--", "lightcone", "--version").trim()).toBe(manifest.version);
});

test("the installed package and its dependencies take at most 25 MB", () => {
  const files = readdirSync(join(project, "node_modules"), { recursive: true, withFileTypes: true });
  const bytes = files.reduce((sum, file) => sum + lstatSync(join(file.parentPath, file.name)).size, 0);
  expect(bytes).toBeLessThanOrEqual(25_000_000);
});

test.each(["docs/library.md", "README.md"])("the library examples in %s run", (file) => {
  const blocks = readFileSync(join(installed, file), "utf8").matchAll(/^```js\n(import [^]*?)^```/gm);
  for (const [, code] of blocks) {
    writeFileSync(join(project, "snippet.js"), code!);
    const output = run(project, process.execPath, "snippet.js");
    expect(output, code).toMatch(/^(?![^]*undefined)./);
    // A comment after `console.log` shows a line of the output.
    for (const [, line] of code!.matchAll(/^console\.log.*; \/\/ (.+)$/gm))
      expect(output.split("\n")).toContain(line);
  }
});

describe("the examples, copied into the project", () => {
  const examples = join(project, "examples");
  const node = (...args: string[]): string => run(examples, process.execPath, ...args);
  beforeAll(() => cpSync(join(installed, "examples"), examples, { recursive: true }));

  test("the custom protocol is safe only with durable votes", () => {
    expect(node("protocol/run.js")).toMatch(
      /^One run: valid.*\n.*true: valid after 300 runs\n.*false: invalid.*\n.* both led term/,
    );
  });

  test("the installed command loads the custom protocol in its worker threads", () => {
    const args = [
      "sweep",
      "protocol/election.yaml",
      "--plugin",
      "protocol/election.js",
      "--seeds",
      "3",
      "--rows",
    ];
    expect(node(join(installed, "dist/node/cli.js"), ...args).match(/^\d,.*,valid,$/gm)).toHaveLength(3);
  });

  test("the sweep's confidence intervals contain the M/M/1 latencies", () => {
    const intervals = [...node("sweep/sweep.js").matchAll(/CI (\S+) to (\S+)\)/g)];
    const covers = [12.5, 20, 50].map(
      (ms, index) => Number(intervals[index]![1]) <= ms && ms <= Number(intervals[index]![2]),
    );
    expect(covers).toEqual([true, true, true]);
  });

  test("the history check passes", () => {
    expect(node("--test", "--test-reporter=tap", "history-check/store.test.js")).toContain(
      "# pass 2\n# fail 0",
    );
  });
});

test("the library's types compile in strict mode", () => {
  writeFileSync(
    join(project, "use.ts"),
    `import { defineProgram, simulate, sweep } from "lightcone";
    defineProgram({
      name: "timer",
      options: { delay: { type: "duration", default: "1s" } },
      messages: [],
      init: ({ delay }) => ({ delayUs: delay }),
      onMessage: (state, _from, _message, ctx) => ctx.setTimer("tick", state.delayUs),
    });
    const { verdict, metrics } = await simulate("consensus/first-election", { set: { "cluster.nodes": 3 } });
    export const result: ["valid" | "invalid" | "unknown", number | null] = [verdict, metrics["elections"]];
    // @ts-expect-error: seeds is a number.
    await sweep("consensus/first-election", { seeds: "3" });`,
  );
  const flags =
    "--noEmit --strict --skipLibCheck false --module nodenext --target es2024 --lib es2024,dom".split(" ");
  expect(run(project, resolve("node_modules/.bin/tsc"), ...flags, "--types", "", "use.ts")).toBe("");
});

test("a browser bundle of the library gives the CLI's fingerprint without Node APIs", async () => {
  const entry = join(project, "browser.js");
  writeFileSync(
    entry,
    `import * as lightcone from "lightcone"; globalThis.result = lightcone.simulate("consensus/first-election");`,
  );
  const bundles = await build({
    configFile: false,
    root: project,
    logLevel: "warn",
    // By default, Vite replaces Node modules with empty stubs.
    plugins: [
      { name: "forbid-node", enforce: "pre", resolveId: (id) => void expect(isBuiltin(id), id).toBe(false) },
    ],
    build: { write: false, minify: false, lib: { entry, formats: ["iife"], name: "app" } },
  });
  const [{ output }] = bundles as [Rolldown.RolldownOutput];
  const globals: Record<string, unknown> = { AbortSignal, performance, TextDecoder, TextEncoder };
  runInNewContext(output[0].code, globals);
  const printed = run(project, "npx", "--no", "--", "lightcone", "run", "consensus/first-election", "--json");
  const { fingerprint } = JSON.parse(printed) as { fingerprint: string };
  expect(await globals["result"]).toMatchObject({ verdict: "valid", fingerprint });
});

test("the package includes the web app and scenarios, but not sources or tests", () => {
  expect(existsSync(join(installed, "dist/page/index.html"))).toBe(true);
  expect(existsSync(join(installed, "scenarios"))).toBe(existsSync("scenarios"));
  expect(readdirSync(installed).filter((name) => ["src", "test", "bench"].includes(name))).toEqual([]);
});

test("the web app links to a single-file build that the service worker does not precache", () => {
  const page = join(installed, "dist/page");
  const html = strFromU8(unzipSync(readFileSync(join(page, "lightcone.zip")))["lightcone.html"]!);
  expect(html).toMatch(/^<!doctype html>/i);
  expect(html).not.toMatch(/<(script|link)[^>]* (src|href)="\.?\//);
  expect(readFileSync(join(page, "sw.js"), "utf8")).not.toContain("lightcone.zip");
  const scripts = readdirSync(join(page, "assets")).filter((file) => file.endsWith(".js"));
  expect(
    scripts.filter((file) => readFileSync(join(page, "assets", file), "utf8").includes("lightcone.zip")),
  ).toHaveLength(1);
});

test.each([["worker"], ["sweep", "consensus/first-election", "--seeds", "2"]])(
  "%s --redis prints the install command for the optional peer dependencies",
  (...args) => {
    const command = [join(installed, "dist/node/cli.js"), ...args, "--redis", "redis://127.0.0.1:1"];
    const { status, stderr } = spawnSync(process.execPath, command, { cwd: project, env, encoding: "utf8" });
    const { bullmq, ioredis } = manifest.peerDependencies;
    expect(stderr).toContain(`npm install "bullmq@${bullmq}" "ioredis@${ioredis}"`);
    expect(status).toBe(3);
  },
);

test.each([
  // These come from the web app, its workers, its fonts and its service worker.
  [
    "page",
    ["react", "codemirror/view", "seedrandom", "fontsource-variable/inter", "workbox-core"],
    "SIL OPEN FONT LICENSE",
  ],
  // React is in the HTML report that the CLI writes.
  [
    "node",
    [
      "commander",
      "csv-parse",
      "damerau-levenshtein",
      "sirv",
      "seedrandom",
      "stdlib/math-base-special-exp",
      "react",
    ],
    "Apache License",
  ],
])("dist/%s has the license notices of its bundled packages", (folder, packages, license) => {
  const notices = readFileSync(join(installed, "dist", folder, "THIRD-PARTY-NOTICES.txt"), "utf8");
  const listed = [...notices.matchAll(/^@?(\S+) \d\S* \(.+\)$/gm)].map(([, name]) => name);
  expect(listed).toEqual(expect.arrayContaining(packages));
  expect(notices).toContain(license);
  expect(notices).toContain("Copyright 2019 David Bau");
});

test("the lock file contains no resolved URLs", () => {
  expect(readFileSync("package-lock.json", "utf8")).not.toContain('"resolved"');
});

function npm(folder: string, ...args: string[]): string {
  return run(folder, "npm", ...args);
}

/** Vitest sets NODE_ENV=test, which would produce development builds. */
const env = { ...process.env, NODE_ENV: undefined };

function run(cwd: string, command: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}
