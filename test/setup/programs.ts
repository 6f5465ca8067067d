/**
 * The external programs that tests need, how to find them, and the packages that provide them. `scripts/setup.js`
 * installs missing programs, and `skips.ts` skips the tests that need a program that is still missing.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";
import { MAX_WAIT_MS } from "../browser/run-page-steps.ts";

export interface Program {
  readonly name: string;
  /** The step of `npm test` that uses the program. */
  readonly step: string;
  /** Whether only the full test suite (`THOROUGH=1`) uses the program. */
  readonly isFullSuiteOnly?: boolean;
  /** Debian packages. All are required. */
  readonly packages: readonly string[];
  /** The name under which Playwright can download the program. */
  readonly download?: string;
  /** The environment variable that overrides the executable's path. */
  readonly variable?: string;
  /** Locates the program. Returns or resolves to `undefined` if it is missing. */
  readonly find: () => unknown;
}

export const programs = {
  chromium: {
    name: "Chromium",
    step: "browser",
    packages: ["chromium-headless-shell"],
    download: "chromium-headless-shell",
    variable: "LIGHTCONE_CHROMIUM",
    find: findChromium,
  },
  firefox: {
    name: "Firefox",
    step: "browser",
    packages: ["firefox-esr"],
    variable: "LIGHTCONE_FIREFOX",
    find: findFirefox,
  },
  webkit: { name: "WebKit", step: "browser", packages: ["webkit2gtk-driver", "xvfb"], find: findWebkit },
  redis: { name: "Redis", step: "cli", packages: ["redis-server"], find: findRedis },
  postgresql: {
    name: "PostgreSQL",
    step: "validation",
    packages: ["postgresql"],
    find: findPostgresql,
  },
  mariadb: {
    name: "MariaDB",
    step: "validation",
    isFullSuiteOnly: true,
    packages: ["mariadb-server"],
    find: findMariadb,
  },
} satisfies Record<string, Program>;

/** Whether a missing program is a failure instead of a reason to skip tests. */
export const isCi = !["", "0", "false"].includes(process.env["CI"] ?? "");

/** Formats a message that reports a missing program and how to install it. */
export function formatMissing({ name, packages, download, variable }: Program): string {
  const ways = [
    `run \`sudo apt-get install ${packages.join(" ")}\``,
    ...(download === undefined ? [] : [`\`npx playwright-core install ${download}\``]),
    ...(variable === undefined ? [] : [`set ${variable} to its path`]),
  ];
  return `${name} is missing: ${ways.join(" or ")}`;
}

/**
 * Playwright's launch options. Without `executablePath` and `channel`, Playwright starts the browser that it
 * downloaded.
 */
export interface ChromiumLaunch {
  readonly executablePath?: string;
  /** The channel that selects Chrome or Edge at its default location. */
  readonly channel?: string;
  readonly args: string[];
}

/** The test browser has no GPU and connects only to the web app's server. */
const CHROMIUM_ARGS = [
  ..."--disable-gpu --disable-quic --no-first-run --disable-background-networking".split(" "),
  ..."--disable-component-update --disable-sync".split(" "),
];

/** The headless shell comes first because it uses half the CPU time of the others. */
const CHROMIUM_NAMES = [
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
];

/**
 * Returns the first Chromium that starts, trying `LIGHTCONE_CHROMIUM`, the PATH, Playwright's download, Chrome and Edge
 * in that order. Each candidate is launched because a distribution's executable may be a stub.
 *
 * @throws Error if `LIGHTCONE_CHROMIUM` is set and does not start.
 */
export async function findChromium(): Promise<ChromiumLaunch | undefined> {
  const args = CHROMIUM_ARGS;
  const named = process.env["LIGHTCONE_CHROMIUM"];
  if (named !== undefined) {
    const launch = { executablePath: named, args };
    if (!(await canLaunch(launch))) throw new Error(`LIGHTCONE_CHROMIUM=${named} does not start`);
    return launch;
  }
  const launches: ChromiumLaunch[] = [
    ...CHROMIUM_NAMES.flatMap((name) => findAll(name)).map((executablePath) => ({ executablePath, args })),
    { args },
    ...["chrome", "msedge"].map((channel) => ({ channel, args })),
  ];
  for (const launch of launches) if (await canLaunch(launch)) return launch;
  return undefined;
}

async function canLaunch(launch: ChromiumLaunch): Promise<boolean> {
  try {
    const browser = await chromium.launch({ ...launch, timeout: MAX_WAIT_MS });
    await browser.close();
    return true;
  } catch {
    return false;
  }
}

export interface FirefoxLaunch {
  readonly executablePath: string;
}

/**
 * Returns the first Firefox that prints its version: `LIGHTCONE_FIREFOX`, or one on the PATH.
 *
 * @throws Error if `LIGHTCONE_FIREFOX` is set and does not start.
 */
export function findFirefox(): FirefoxLaunch | undefined {
  const isFirefox = (path: string): boolean => versionOf(path)?.includes("Firefox") === true;
  const named = process.env["LIGHTCONE_FIREFOX"];
  if (named !== undefined && !isFirefox(named)) throw new Error(`LIGHTCONE_FIREFOX=${named} does not start`);
  const executablePath = named ?? [...findAll("firefox-esr"), ...findAll("firefox")].find(isFirefox);
  return executablePath === undefined ? undefined : { executablePath };
}

/** Paths of a virtual display server, WebKitGTK's WebDriver server, and its MiniBrowser. */
export interface WebkitLaunch {
  readonly xvfb: string;
  readonly driver: string;
  readonly browser: string;
}

export function findWebkit(): WebkitLaunch | undefined {
  // Distributions put the browser next to the library: /usr/lib/x86_64-linux-gnu/webkit2gtk-4.1/MiniBrowser.
  const roots = ["/usr/libexec", "/usr/lib", "/usr/lib64"];
  const architectures = roots.flatMap((root) => subfolders(root, /-linux-gnu/));
  const libraries = [...architectures, ...roots].flatMap((root) => subfolders(root, /^webkit2?gtk-/));
  const [xvfb] = findAll("Xvfb");
  const [driver] = findAll("WebKitWebDriver");
  const [browser] = findAll("MiniBrowser", libraries);
  return xvfb === undefined || driver === undefined || browser === undefined
    ? undefined
    : { xvfb, driver, browser };
}

/** Returns the path of `redis-server`. */
export function findRedis(): string | undefined {
  return findAll("redis-server").find((path) => versionOf(path) !== undefined);
}

/** Database servers refuse to run as root, so root starts them as an unprivileged user. */
export const databaseUser = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** Paths of a database server and of the tool that creates its data directory. */
export interface DatabasePaths {
  readonly server: string;
  readonly initializer: string;
}

/** Searches the PATH and then Debian's directories, newest version first. */
export function findPostgresql(): DatabasePaths | undefined {
  const versions = subfolders("/usr/lib/postgresql", /^\d+$/).toSorted().toReversed();
  return findDatabase(
    "postgres",
    "initdb",
    versions.map((folder) => join(folder, "bin")),
  );
}

export function findMariadb(): DatabasePaths | undefined {
  return findDatabase("mariadbd", "mariadb-install-db", ["/usr/sbin"]);
}

function findDatabase(name: string, initializerName: string, folders: string[]): DatabasePaths | undefined {
  const server = findAll(name, folders).find((path) => versionOf(path, databaseUser) !== undefined);
  if (server === undefined) return undefined;
  // A data directory works only with the version that created it.
  const sibling = join(server, "..", initializerName);
  const initializer = existsSync(sibling) ? sibling : findAll(initializerName)[0];
  return initializer === undefined ? undefined : { server, initializer };
}

/** Returns the paths of all files with this name on the PATH, then in `otherFolders`. */
function findAll(name: string, otherFolders: readonly string[] = []): string[] {
  const folders = [...(process.env["PATH"] ?? "").split(delimiter), ...otherFolders];
  return folders.map((folder) => join(folder, name)).filter((path) => existsSync(path));
}

function subfolders(root: string, pattern: RegExp): string[] {
  const names = existsSync(root) ? readdirSync(root) : [];
  return names.filter((name) => pattern.test(name)).map((name) => join(root, name));
}

function versionOf(path: string, user?: typeof databaseUser): string | undefined {
  const options = { ...user, cwd: "/", encoding: "utf8", timeout: MAX_WAIT_MS } as const;
  const { status, stdout } = spawnSync(path, ["--version"], options);
  return status === 0 ? stdout : undefined;
}
