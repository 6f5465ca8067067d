import { spawn, spawnSync } from "node:child_process";
import { on, once } from "node:events";
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { link, path, run, write } = createCliSandbox();
const INDEX = "<title>Lightcone</title>";

// Use a copy of the built CLI, so that the tests control the contents of `dist/page`.
beforeAll(() => {
  for (const name of ["built", "unbuilt"])
    cpSync("dist/node", join(path(), name, "dist/node"), { recursive: true });
  link(resolve("node_modules"), "node_modules");
  write("package.json", '{ "type": "module" }');
  mkdirSync(join(path(), "built/dist/page"));
  write("built/dist/page/index.html", INDEX);
});

it("serves only the web app's files, and rejects foreign hosts", async () => {
  const { url } = await serve();
  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
  expect(await text(await request(url, "/"))).toBe(INDEX);
  expect((await request(url, "/", "localhost:8080")).statusCode).toBe(200);
  for (const host of ["example.com", "localhost.example.com", "127.0.0.1.example.com:80"])
    expect((await request(url, "/", host)).statusCode).toBe(403);
  for (const target of [
    "/watch",
    "/../node/cli.js",
    "/%2e%2e/node/cli.js",
    "/..%2fnode/cli.js",
    "/%",
    "/%00",
  ])
    expect((await request(url, target)).statusCode).toBe(404);
});

it("sends the file after each change, and exits on Ctrl+C while a client is connected", async () => {
  const file = join(path(), write("watched.yaml", small));
  const { url, child } = await serve("watched.yaml");
  expect((await request(url, "/watch", "example.com")).statusCode).toBe(403);
  const input = await request(url, "/watch");
  const reader = createInterface({ input }).on("error", () => undefined);
  const lines = on(reader, "line");
  const next = async (): Promise<unknown> => {
    const [line] = (await lines.next()).value as [string];
    return line === "" ? next() : JSON.parse(line.slice("data: ".length));
  };
  const replace = (name: string, content: string): void => {
    writeFileSync(`${file}.new`, content);
    renameSync(`${file}.new`, join(path(), name));
  };
  expect(await next()).toEqual({ file: "watched.yaml", text: small });

  replace("watched.yaml", "cluster: [");
  expect(await next()).toEqual({ file: "watched.yaml", text: "cluster: [" });
  rmSync(file);
  expect(await next()).toEqual({ error: "watched.yaml: there is no such file" });
  const withLesson = `${small}lesson: ./lesson.md\n`;
  write("lesson.md", "First");
  replace("watched.yaml", withLesson);
  expect(await next()).toEqual({ file: "watched.yaml", text: withLesson, lesson: "First" });

  child.kill("SIGINT");
  expect(await once(child, "exit")).toEqual([0, null]);
});

it("reports a port that is in use", async () => {
  const { port } = new URL((await serve()).url);
  expect(fail("built", "--port", port)).toEqual([
    3,
    `--port: port ${port} is already in use; choose another port\n`,
  ]);
});

it("reports a missing build", () => {
  expect(fail("unbuilt")).toEqual([
    3,
    expect.stringContaining("the web app is not built; run `npm run build`"),
  ]);
});

it.each([
  [["absent.yaml"], "absent.yaml: there is no such file"],
  [["invalid.yaml"], "rafd"],
  [["--port", "65536"], "Expected an integer from 0 to 65535."],
])("rejects %j", async (args, message) => {
  write("invalid.yaml", small.replace("program: raft", "program: rafd"));
  expect(await run("serve", ...args)).toMatchObject({
    code: 3,
    err: expect.stringContaining(message) as string,
  });
});

async function serve(...args: string[]) {
  const child = spawn(process.execPath, ["built/dist/node/cli.js", "serve", "--port", "0", ...args], {
    cwd: path(),
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [line] = (await once(createInterface({ input: child.stdout }), "line")) as [string];
  return { child, url: line.replace("Serving Lightcone at ", "") };
}

function fail(copy: string, ...args: string[]): [code: number | null, stderr: string] {
  const options = { cwd: path(), encoding: "utf8", timeout: 120_000 } as const;
  const { status, stderr } = spawnSync(
    process.execPath,
    [`${copy}/dist/node/cli.js`, "serve", ...args],
    options,
  );
  return [status, stderr];
}

async function request(url: string, target: string, host = new URL(url).host): Promise<IncomingMessage> {
  const [response] = (await once(get(url, { path: target, headers: { host } }), "response")) as [
    IncomingMessage,
  ];
  return response;
}
