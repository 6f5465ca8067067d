import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };

// What a stranger gets: the packed tarball, installed into an empty project.
const project = mkdtempSync(join(tmpdir(), "lightcone-package-"));
const installed = join(project, "node_modules/lightcone");

beforeAll(() => {
  // `npm test` has built all of it for other tests.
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

test("the command answers with its version", () => {
  expect(run(project, "npx", "--no", "--", "lightcone", "--version").trim()).toBe(manifest.version);
});

test("the library can be imported", () => {
  writeFileSync(
    join(project, "use.js"),
    `import * as lightcone from "lightcone"; console.log(Object.keys(lightcone).join());`,
  );
  expect(run(project, process.execPath, "use.js").split(",")).toContain("base");
});

test("the library has types that compile, strictly", () => {
  writeFileSync(
    join(project, "use.ts"),
    `import { base } from "lightcone"; export const nearest: string | undefined = base.nearestName("a", ["b"]);`,
  );
  const flags =
    "--noEmit --strict --skipLibCheck false --module nodenext --target es2024 --lib es2024,dom".split(" ");
  expect(run(project, resolve("node_modules/.bin/tsc"), ...flags, "--types", "", "use.ts")).toBe("");
});

test("the page and the scenarios come along, sources and tests do not", () => {
  expect(existsSync(join(installed, "dist/page/index.html"))).toBe(true);
  expect(existsSync(join(installed, "scenarios"))).toBe(existsSync("scenarios"));
  expect(readdirSync(installed).filter((name) => ["src", "test", "bench"].includes(name))).toEqual([]);
});

test("the page offers itself as one file, and does not keep that for a time without a network", () => {
  const page = join(installed, "dist/page");
  expect(readFileSync(join(page, "lightcone.html"), "utf8")).not.toMatch(
    /<(script|link)[^>]* (src|href)="\.?\//,
  );
  expect(readFileSync(join(page, "sw.js"), "utf8")).not.toContain("lightcone.html");
  const scripts = readdirSync(join(page, "assets")).filter((file) => file.endsWith(".js"));
  expect(
    scripts.filter((file) => readFileSync(join(page, "assets", file), "utf8").includes("lightcone.html")),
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
  // From the page, its workers, its fonts and its service worker.
  [
    "page",
    ["react", "codemirror/view", "seedrandom", "fontsource-variable/inter", "workbox-core"],
    "SIL OPEN FONT LICENSE",
  ],
  // React is in the HTML report that the CLI writes.
  ["node", ["commander", "sirv", "seedrandom", "stdlib/math-base-special-exp", "react"], "Apache License"],
])("dist/%s has the license notices of its bundled packages", (folder, packages, license) => {
  const notices = readFileSync(join(installed, "dist", folder, "THIRD-PARTY-NOTICES.txt"), "utf8");
  const listed = [...notices.matchAll(/^@?(\S+) \d\S* \(.+\)$/gm)].map(([, name]) => name);
  expect(listed).toEqual(expect.arrayContaining(packages));
  expect(notices).toContain(license);
  expect(notices).toContain("Copyright 2019 David Bau");
});

test("the lock file names no host to fetch from", () => {
  expect(readFileSync("package-lock.json", "utf8")).not.toContain('"resolved"');
});

function npm(folder: string, ...args: string[]): string {
  return run(folder, "npm", ...args);
}

/** Vitest's NODE_ENV=test would give development builds. */
const env = { ...process.env, NODE_ENV: undefined };

function run(cwd: string, command: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8" });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")} ended with ${status}:\n${stdout}${stderr}`);
  return stdout;
}
