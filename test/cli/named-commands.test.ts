import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { COMMAND_GROUPS } from "../../src/cli/commands/index.ts";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

const FLAG = /(?<![\w-])--[a-z][a-z-]*/g;
const NODE_FLAGS = [
  "--eval",
  "--expose-gc",
  "--input-type",
  "--no-detect-ineffective-gcs-near-heap-limit",
  "--min-semi-space-size",
  "--max-old-space-size",
];

/**
 * Returns the string literals of a source file. Comments are excluded because they may name the flags of other
 * programs.
 */
function stringsIn(source: string): string {
  const code = source.replace(/^\s*(\/\/|\/?\*).*/gm, "");
  return (code.match(/"(\\.|[^"\\\n])*"|`(\\.|[^`\\\n])*`/g) ?? []).join(" ");
}

it("source and docs mention only commands and flags that exist", async () => {
  const flags = new Map<string, readonly string[]>([["help", []]]);
  for (const { name: command } of COMMAND_GROUPS.flatMap(({ commands }) => commands)) {
    const { out } = await run("help", command);
    flags.set(command, out.match(/(?<=^ {2}(-\w, )?)--[a-z-]+/gm) ?? []);
  }
  const known = new Set([...Array.from(flags.values()).flat(), "--version", ...NODE_FLAGS]);
  const unknown: string[] = [];
  const root = new URL("../../", import.meta.url).pathname;
  const files = ["src", "docs"].flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, encoding: "utf8" }).map((file) => `${folder}/${file}`),
  );
  for (const file of [
    "README.md",
    ...files.filter((one) => /\.(tsx?|md)$/.test(one) && one !== "src/scenario/migrate/v1-commands.ts"),
  ]) {
    const text = readFileSync(root + file, "utf8");
    for (const [, command, rest] of text.matchAll(/(?:`|npx |: )lightcone ([a-z][a-z-]*)([^`|#\n]*)/g)) {
      const wrong = flags.has(command!)
        ? rest!.match(FLAG)?.filter((flag) => !flags.get(command!)!.includes(flag))
        : [""];
      unknown.push(...(wrong ?? []).map((flag) => `${file}: ${command} ${flag}`));
    }
    // In the web app and in exports, such names are CSS properties.
    if (/^src\/(?!ui|session\/exports)/.test(file))
      unknown.push(
        ...(stringsIn(text).match(FLAG) ?? [])
          .filter((flag) => !known.has(flag))
          .map((flag) => `${file}: ${flag}`),
      );
  }
  expect(flags.get("run")).toContain("--seeds");
  expect(unknown).toEqual([]);
});

const rare = (clients: string) =>
  run(
    "rare-event",
    write(
      "queue.yaml",
      `lightcone: 2
title: A queue
services: { s: { serviceTime: exponential(10ms) } }
clients: { p: { calls: s, rate: 5/s, mix: { read: 1 }, policy: {} }, batch: { calls: s, ${clients} } }
run: { until: 10s }`,
    ),
    ..."--threshold 7 --splits 10 --workers 1 --gauge".split(" "),
    "queue-length of s",
  );

it("recommends a command that works if the scenario is not stationary", async () => {
  const { out } = await rare("rate: 200/s, from: 1s, until: 2s");
  const words = /`lightcone (.*?)`/
    .exec(out.replace(/\s+/g, " "))![1]!
    .match(/(?<=")[^ "][^"]*(?=")|[^ "]+/g)!;
  const result = await run(...words.map((word) => word.replace("FILE", "queue.yaml")), "--workers", "1");
  expect(result).toMatchObject({
    code: 0,
    out: expect.stringContaining("time-until queue-length >= 7") as string,
  });
});

it("does not extrapolate past a client group that the direct run never sees", async () => {
  const { code, out } = await rare("rate: 0.0002/min");
  expect(out.replace(/\s+/g, " ")).toContain('a request of "batch" is expected');
  expect(code).toBe(2);
});
