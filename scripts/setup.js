// Finds the browsers and servers that the tests need, and installs the missing ones. `npm test` runs this first.
//
// Usage: node scripts/setup.js [STEP…]   (default: all steps of `npm test`)
//
// As root with apt, it installs the distribution's packages and leaves their services stopped and disabled. Otherwise it tries
// Playwright's browser download. LIGHTCONE_NO_INSTALL=1 turns both off. A program that is still missing is an error only with CI=true.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { runnerImport } from "vite";

const POLICY = "/usr/sbin/policy-rc.d";
const POLICY_BACKUP = `${POLICY}.before-lightcone`;
const DOWNLOAD_TIMEOUT_MS = 300_000;

const { programs, formatMissing, isCi } = await load("./test/setup/programs.ts");
const { isThorough } = await load("./test/thorough.ts");
const steps = process.argv.slice(2);
const needed = Object.values(programs).filter(
  ({ step, isFullSuiteOnly }) =>
    (steps.length === 0 || steps.includes(step)) && (isThorough || !isFullSuiteOnly),
);

let missing = await findMissing(needed);
if (missing.length > 0 && ["", "0"].includes(process.env.LIGHTCONE_NO_INSTALL ?? "")) {
  console.log(`Missing: ${namesOf(missing)}. Set LIGHTCONE_NO_INSTALL=1 to install nothing.`);
  if (process.getuid?.() === 0 && spawnSync("apt-get", ["--version"]).status === 0) {
    await installPackages(missing);
    missing = await findMissing(missing);
  }
  downloadBrowsers(missing);
  missing = await findMissing(missing);
}

const found = needed.filter((program) => !missing.includes(program));
if (found.length > 0) console.log(`Found: ${namesOf(found)}.`);
for (const program of missing) console.log(formatMissing(program));
if (missing.length > 0) {
  console.log(
    isCi ? "With CI=true, a missing program is an error." : "Tests that need a missing program are skipped.",
  );
  if (isCi) process.exitCode = 1;
}

async function load(file) {
  return (await runnerImport(file, { logLevel: "error" })).module;
}

async function findMissing(candidates) {
  const results = await Promise.all(candidates.map(async ({ find }) => find())).catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
  return candidates.filter((_, index) => results[index] === undefined);
}

function namesOf(list) {
  return list.map(({ name }) => name).join(", ");
}

async function installPackages(wanted) {
  console.log(`Installing with apt-get: ${wanted.flatMap(({ packages }) => packages).join(" ")}`);
  aptGet("update");
  // One unknown package would make apt-get install none of them.
  const available = wanted.filter(({ packages }) => packages.every(isAvailable));
  const unavailable = wanted.filter((program) => !available.includes(program));
  if (unavailable.length > 0) console.log(`apt has no package for ${namesOf(unavailable)}.`);
  if (available.length === 0) return;

  const enabledBefore = listEnabledServices();
  await withoutStartingServices(() => {
    aptGet(
      "install",
      "--yes",
      "--no-install-recommends",
      "--no-remove",
      ...available.flatMap(({ packages }) => packages),
    );
    // Dependencies can enable services too. For example, MariaDB pulls in rsync.
    for (const link of listEnabledServices().filter((one) => !enabledBefore.includes(one)))
      disableService(link);
  });
}

/** Returns the links through which System V init and systemd start services at boot. */
function listEnabledServices() {
  const list = (folder) =>
    existsSync(folder) ? readdirSync(folder, { recursive: true }).map((name) => join(folder, name)) : [];
  return [
    ...list("/etc/rc2.d").filter((link) => basename(link).startsWith("S")),
    ...list("/etc/systemd/system").filter((link) => link.includes(".target.wants/")),
  ];
}

function disableService(link) {
  if (link.startsWith("/etc/systemd/")) rmSync(link, { force: true });
  else run("/usr/sbin/update-rc.d", [basename(link).replace(/^S\d+/, ""), "disable"]);
}

function isAvailable(name) {
  const env = { ...process.env, LC_ALL: "C" };
  return /Candidate: \d/.test(spawnSync("apt-cache", ["policy", name], { env, encoding: "utf8" }).stdout);
}

function aptGet(...args) {
  const options = ["-qq", "-o", "Acquire::Retries=3", "-o", "DPkg::Lock::Timeout=120"];
  // dpkg needs the sbin folders. needrestart, where it is installed, would restart unrelated services.
  const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
  run("apt-get", [...args, ...options], {
    PATH,
    DEBIAN_FRONTEND: "noninteractive",
    NEEDRESTART_SUSPEND: "1",
  });
}

/**
 * Runs `install` with a temporary policy-rc.d that exits with 101, which prevents Debian packages from starting their
 * services. Restores the previous policy afterward, even on Ctrl-C.
 */
async function withoutStartingServices(install) {
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"];
  const onSignal = () => process.exit(130);
  for (const signal of signals) process.on(signal, onSignal);
  // A killed run may have left its temporary policy behind, with the original still in the backup.
  const temporary = "#!/bin/sh\n# Temporary: written by Lightcone's test setup.\nexit 101\n";
  const isOriginal = existsSync(POLICY) && readFileSync(POLICY, "utf8") !== temporary;
  if (isOriginal && !existsSync(POLICY_BACKUP)) renameSync(POLICY, POLICY_BACKUP);
  try {
    writeFileSync(POLICY, temporary, { mode: 0o755 });
    install();
  } finally {
    rmSync(POLICY, { force: true });
    if (existsSync(POLICY_BACKUP)) renameSync(POLICY_BACKUP, POLICY);
  }
  // A signal that arrived during the synchronous installation is delivered here.
  await new Promise((resolve) => setTimeout(resolve, 10));
  for (const signal of signals) process.off(signal, onSignal);
}

function downloadBrowsers(wanted) {
  const names = wanted.flatMap(({ download }) => download ?? []);
  if (names.length === 0) return;
  console.log(`Downloading with Playwright: ${names.join(" ")}`);
  const env = { PLAYWRIGHT_DOWNLOAD_CONNECTION_TIMEOUT: "10000" };
  run(
    process.execPath,
    ["node_modules/playwright-core/cli.js", "install", ...names],
    env,
    DOWNLOAD_TIMEOUT_MS,
  );
}

/**
 * Runs a command and prints the first lines of its error output if it fails. The caller detects failure by checking for
 * the program again.
 */
function run(command, args, env = {}, timeout) {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    encoding: "utf8",
    maxBuffer: Infinity,
    timeout,
  });
  if (status === 0) return;
  const lines = (error?.message || stderr || stdout).split("\n").filter((line) => /^\w.*\w/.test(line));
  console.log([`${basename(command)} failed.`, ...[...new Set(lines)].slice(0, 5)].join("\n  "));
}
