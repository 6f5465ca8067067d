// Implements `npm run bench -- --baseline REF`, which checks out another commit and compares benchmark results with it.
//
// The baseline runs its own benchmarks on its own engine and scenarios, so the two commits may have different APIs and
// scenario formats. Only the row messages of bench/row.ts must be compatible.
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";

/** Returns the abbreviated hash of a commit, or undefined if `ref` does not name one. */
export function resolveCommit(ref) {
  const args = ["rev-parse", "--verify", "--quiet", "--short", "--end-of-options", `${ref}^{commit}`];
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Checks out the commit in a temporary worktree and returns its path. The worktree is removed when this process exits.
 */
export function createWorktree(commit) {
  const root = mkdtempSync(join(tmpdir(), "lightcone-baseline-"));
  process.on("exit", () => {
    rmSync(root, { recursive: true, force: true, maxRetries: 5 });
    spawnSync("git", ["worktree", "remove", "--force", root]);
  });
  execFileSync("git", ["worktree", "add", "--quiet", "--detach", root, commit]);
  return root;
}

/**
 * Symlinks this checkout's node_modules if it has all of the worktree's packages at the same versions. Otherwise runs
 * `npm ci`.
 */
export function installDependencies(root) {
  const [ours, theirs] = [".", root].map(
    (folder) => JSON.parse(readFileSync(join(folder, "package-lock.json"), "utf8")).packages,
  );
  if (Object.entries(theirs).every(([path, { version }]) => path === "" || ours[path]?.version === version)) {
    symlinkSync(resolve("node_modules"), join(root, "node_modules"), "junction");
  } else {
    execFileSync("npm", ["ci", "--include=dev", "--ignore-scripts", "--no-audit", "--no-fund"], {
      cwd: root,
      stdio: "inherit",
    });
  }
}

/** Builds the web app of a commit, unless an earlier call has, and returns its folder. */
export function buildPageOf(commit) {
  return join(buildOnce(commit, "page", [], ["dist/page"]), "dist/page");
}

/** Builds the CLI of a commit, unless an earlier call has, and returns the folder that contains `dist/node/cli.js`. */
export function buildCliOf(commit) {
  return buildOnce(commit, "cli", ["--ssr"], ["dist/node", "scenarios", "package.json"]);
}

/** Runs `vite build` with `flags` in a checkout. */
export function viteBuild(root, flags) {
  const args = ["node_modules/vite/bin/vite.js", "build", "--logLevel", "warn", ...flags];
  execFileSync(process.execPath, args, { cwd: root, stdio: "inherit" });
}

/** Builds a commit, and keeps the given paths of its checkout in a folder under `dist/`, which it returns. */
function buildOnce(commit, name, flags, paths) {
  const folder = resolve("dist/bench-baseline", `${commit}-${name}`);
  if (existsSync(folder)) return folder;
  const root = createWorktree(commit);
  installDependencies(root);
  viteBuild(root, flags);
  for (const path of paths) cpSync(join(root, path), join(folder, path), { recursive: true });
  return folder;
}

/** Returns the file name that a benchmark had in the commit, according to Git's rename detection. */
export function findFormerFile(file, commit) {
  const args = [
    "diff",
    "--name-status",
    "--find-renames=30%",
    "--diff-filter=R",
    commit,
    "--",
    "bench/*.bench.ts",
  ];
  const renames = execFileSync("git", args, { encoding: "utf8" }).split("\n");
  const rename = renames.map((line) => line.split("\t")).find(([, , to]) => to === `bench/${file}`);
  return rename === undefined ? file : basename(rename[1]);
}

/**
 * A Vite plugin that patches older benchmarks to measure CPU time. Up to version 0.6.0, these files measured wall-clock
 * time.
 */
export const measureCpuTime = {
  name: "lightcone:measure-cpu-time",
  transform: {
    filter: { id: /\/bench\/(measure|(checkers|large-cluster|transactions)\.bench)\.ts$/ },
    handler: (code) =>
      code.replaceAll(
        "performance.now()",
        "((({ user, system }) => (user + system) / 1000)(process.cpuUsage()))",
      ),
  },
};

/**
 * Compares each row with the baseline's row that has the same label, or else with the unclaimed row at the same position, which covers
 * reworded labels. Returns a line for each row, and the baseline's rows that have no counterpart.
 */
export function compareRows(rows, baselineRows, commit) {
  const unclaimed = new Set(baselineRows);
  const claim = (row) => (unclaimed.delete(row) ? row : undefined);
  const byLabel = rows.map(({ what }) => claim([...unclaimed].find((row) => row.what === what)));
  const lines = rows.map((row, index) => {
    const former = byLabel[index] ?? claim(baselineRows[index]);
    if (former === undefined) return `${commit} has no such row`;
    const [now, then] = [parseFigure(row.ours), parseFigure(former.ours)];
    const ratio = now.value / then.value;
    const noise = now.low <= then.high && then.low <= now.high ? ", within the noise" : "";
    const label = former.what === row.what ? "" : `, matched by position with "${former.what}"`;
    return `${Number.isFinite(ratio) ? `${ratio.toFixed(2)} ×` : "no ratio to"} ${commit}: ${former.ours}${noise}${label}`;
  });
  return { lines, unmatched: [...unclaimed] };
}

/** Parses a result such as `4.71M events/s (4.5M – 4.8M)`. Missing numbers are NaN. */
function parseFigure(text) {
  const [, low, high] = /\((\S+) – (\S+)\)$/.exec(text) ?? [];
  return { value: parseNumber(text.split(" ")[0]), low: parseNumber(low), high: parseNumber(high) };
}

function parseNumber(text = "") {
  return Number.parseFloat(text) * ({ k: 1e3, M: 1e6 }[text.at(-1)] ?? 1);
}
