// Implements `npm test`, which runs the setup script and then every step, even if one fails. `npm test -- lint unit`
// runs only the named steps. `npm run test:all` sets THOROUGH=1 (see test/thorough.ts). The last line of output has the
// test counts, and the exit code is 1 if any test failed.
import { spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { relative } from "node:path";

const steps = {
  types: ["tsc", "-b", "--checkers", "1"],
  lint: [
    "oxlint",
    "--type-aware",
    "--report-unused-disable-directives",
    "src",
    "workers",
    "test",
    "bench",
    "scripts",
    "vite.config.ts",
    "vitest.config.ts",
  ],
  format: ["oxfmt", "--check"],
  unused: ["knip"],
  architecture: "vitest",
  unit: "vitest",
  cli: "vitest",
  scenarios: "vitest",
  validation: "vitest",
  browser: "vitest",
  package: "vitest",
};

/** CPU-bound test projects. They run in one process so that the engine is loaded and transformed only once. */
const computing = ["architecture", "unit", "cli", "scenarios", "validation"];

const MAX_FAILURE_LINES = 8;

const wanted = process.argv.slice(2);
const unknown = wanted.filter((name) => !(name in steps));
if (unknown.length > 0) {
  console.error(`unknown step ${unknown.join(", ")}; the steps are: ${Object.keys(steps).join(", ")}`);
  process.exit(3);
}

if ((await run("setup", "node", ["scripts/setup.js", ...wanted], "inherit")) !== 0) {
  console.log("\n✗ setup\n\n0 passed, 1 failed, 0 skipped");
  process.exit(1);
}

const selected = Object.entries(steps).filter(([name]) => wanted.length === 0 || wanted.includes(name));
const results = new Map();
// The static checks mostly use one core each. Browser tests are partly idle, so they run in parallel with the CPU-bound
// tests.
const [isBuilt] = await Promise.all([wanted.length === 0 && buildOnce(), ...runChecks()]);
const stdio = selected.length > 1 ? "pipe" : "inherit";
const inPackage = () => runTests(["package"], stdio);
await Promise.all([runTests(computing), runTests(["browser"], stdio), isBuilt && inPackage()]);
// Without a prebuilt app, the package tests rebuild it, which would replace files that the other tests use.
if (!isBuilt) await inPackage();

const inOrder = selected.map(([name]) => ({ name, ...results.get(name) }));
const sum = (key) => inOrder.reduce((count, result) => count + result[key], 0);
const total = {
  passed: sum("passed"),
  failed: sum("failed"),
  skips: inOrder.flatMap(({ skips }) => skips),
  deferred: sum("deferred"),
};
printSkips(total.skips);
printFailures(inOrder.flatMap(({ failures = [] }) => failures));
console.log("");
for (const result of inOrder) {
  console.log(
    `${markOf(result)} ${result.name.padEnd(12)} ${result.seconds.padStart(6)} s  ${formatCounts(result)}`,
  );
}
console.log(`\n${formatCounts(total)}`);
process.exitCode = total.failed > 0 ? 1 : 0;

function printSkips(skips) {
  for (const reason of new Set(skips.map((skip) => skip.reason))) {
    const names = skips.filter((skip) => skip.reason === reason).map(({ name }) => `  ${name}`);
    console.log(`\n── ${names.length} skipped because ${reason}\n${names.join("\n")}`);
  }
}

/** Repeats the failures at the end of the output, because CI systems often keep only the last lines of a long log. */
function printFailures(failures) {
  if (failures.length === 0) return;
  console.log(`\n── ${failures.length} failed`);
  for (const { name, message } of failures) {
    const lines = message.split("\n").slice(0, MAX_FAILURE_LINES);
    console.log([`  ${name}`, ...lines.map((line) => `    ${line}`)].join("\n"));
  }
}

/** Returns the status symbol for a step. A step that was mostly skipped gets no check mark. */
function markOf({ passed, failed, skips }) {
  if (failed > 0) return "✗";
  return skips.length >= passed ? "○" : "✓";
}

function formatCounts({ passed, failed, skips, deferred }) {
  const note = deferred > 0 ? ` (${deferred} more in \`npm run test:all\`)` : "";
  return `${passed} passed, ${failed} failed, ${skips.length} skipped${note}`;
}

function runChecks() {
  return selected.filter(([, step]) => step !== "vitest").map(([name, step]) => runCheck(name, step));
}

/**
 * Builds the web app and the CLI once for all tests. If this fails, the tests run their own builds and report the
 * error.
 */
async function buildOnce() {
  const page = await run("page", "npm", ["run", "build:page", "--silent"], "pipe");
  const command = await run("command", "npm", ["run", "build:node", "--silent"], "pipe");
  if (page !== 0 || command !== 0) return false;
  process.env.LIGHTCONE_BUILT = "1";
  return true;
}

/** Runs a static check, which counts as one test. */
async function runCheck(name, [tool, ...args]) {
  const start = performance.now();
  const ok = (await run(name, tool, args, "pipe")) === 0;
  results.set(name, {
    seconds: secondsSince(start),
    passed: ok ? 1 : 0,
    failed: ok ? 0 : 1,
    skips: [],
    deferred: 0,
  });
}

function secondsSince(start) {
  return ((performance.now() - start) / 1000).toFixed(1);
}

/**
 * Runs Vitest projects and records the counts from the JSON report. A project's duration is the sum over its files. A
 * file that fails to load, an unexplained nonzero exit code, and a project without tests each count as one failure.
 */
async function runTests(names, output = "inherit") {
  const projects = names.filter((name) => selected.some(([one]) => one === name));
  if (projects.length === 0) return;
  // The prefix avoids the name "package.json", which Node would treat as the manifest for the modules in that
  // directory.
  const report = `dist/test/report-${projects.join("-")}.json`;
  rmSync(report, { force: true });
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
  const args = ["run", ...projects.flatMap((name) => ["--project", name]), "--passWithNoTests", ...reporters];
  const code = await run(projects.join(", "), "vitest", args, output);
  const files = existsSync(report) ? JSON.parse(readFileSync(report, "utf8")).testResults : [];
  const counted = projects.map((name) => ({
    name,
    ...countTests(files.filter((file) => projectOf(file) === name)),
  }));
  const isExplained = code === 0 || counted.some(({ failed }) => failed > 0);
  for (const { name, ...counts } of counted) {
    const isEmpty = counts.passed + counts.failed + counts.skips.length + counts.deferred === 0;
    const isBlamed = isEmpty || (!isExplained && name === projects[0]);
    results.set(name, isBlamed ? { ...counts, failed: counts.failed + 1 } : counts);
  }
}

/** Returns a test file's project: its directory under `test` if that is a step, and otherwise `unit`. */
function projectOf({ name }) {
  const [, folder] = /[\\/]test[\\/]([^\\/]+)[\\/]/.exec(name) ?? [];
  return folder in steps ? folder : "unit";
}

/**
 * Summarizes test results. `skips` lists the tests that should have run, with reasons. `deferred` counts tests that run
 * only in the full suite.
 */
function countTests(files) {
  const tests = files.flatMap((file) => file.assertionResults.map((test) => ({ ...test, file })));
  const broken = files.filter(
    ({ status, assertionResults }) => status === "failed" && !assertionResults.some(isFailed),
  );
  const notRun = tests.filter(({ status }) => status !== "passed" && status !== "failed");
  const skips = notRun.flatMap((test) => {
    const reason =
      test.meta?.skipReason ?? (broken.includes(test.file) ? "a hook in the file failed" : undefined);
    return reason === undefined ? [] : [{ name: fullName(test), reason }];
  });
  const failures = [
    ...tests
      .filter(isFailed)
      .map((test) => ({ name: fullName(test), message: test.failureMessages.join("\n") })),
    ...broken.map(({ name, message }) => ({ name: relative(".", name), message })),
  ];
  const ms = files.reduce((elapsed, { startTime, endTime }) => elapsed + endTime - startTime, 0);
  return {
    seconds: (ms / 1000).toFixed(1),
    passed: tests.filter(({ status }) => status === "passed").length,
    failed: failures.length,
    failures,
    skips,
    deferred: notRun.length - skips.length,
  };
}

function fullName({ file, ancestorTitles, title }) {
  return [relative(".", file.name), ...ancestorTitles, title].join(" > ");
}

function isFailed(test) {
  return test.status === "failed";
}

/**
 * Runs a tool and returns its exit code. With "pipe", output is buffered until the tool exits so that concurrent tools
 * do not interleave.
 */
async function run(name, tool, args, output) {
  if (output === "inherit") console.log(`\n── ${name}`);
  const child = spawn(["node", "npm"].includes(tool) ? tool : `node_modules/.bin/${tool}`, args, {
    // The type checkers are written in Go. By default, garbage collection takes a third of their CPU time.
    env: { GOGC: "400", ...process.env },
    stdio: ["ignore", output, output],
  });
  const printed = [];
  child.stdout?.on("data", (data) => printed.push(data));
  child.stderr?.on("data", (data) => printed.push(data));
  const code = await new Promise((resolve) => {
    child.on("close", resolve);
    child.on("error", () => resolve(1));
  });
  if (output === "pipe") console.log(`\n── ${name}\n${Buffer.concat(printed).toString()}`.trimEnd());
  return code;
}
