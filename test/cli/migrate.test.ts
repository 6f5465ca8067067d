import { chmodSync, lstatSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, files, path } = createCliSandbox();

const scenario = (version: number, service: string): string => `lightcone: ${version} # format
title: T
services: { api: { ${service} } }
clients: { users: { calls: api, rate: 10/s } }
run: { until: 1s }
`;

const read = (name: string): string => readFileSync(join(path(), name), "utf8");

it("rewrites a file in place once, preserving its permissions", async () => {
  write("old.yaml", scenario(1, "slots: 4"));
  chmodSync(join(path(), "old.yaml"), 0o600);
  expect(await run("migrate", "old.yaml")).toMatchObject({ code: 0, out: "Migrated old.yaml\n" });
  expect(read("old.yaml")).toBe(scenario(2, "concurrency: 4"));
  expect(statSync(join(path(), "old.yaml")).mode & 0o777).toBe(0o600);
  expect(await run("migrate", "old.yaml")).toMatchObject({ code: 0, out: "old.yaml is already version 2\n" });
});

it("rewrites the target of a symbolic link and keeps the link", async () => {
  write("target.yaml", scenario(1, "slots: 4"));
  symlinkSync("target.yaml", join(path(), "link.yaml"));
  expect(await run("migrate", "link.yaml")).toMatchObject({ code: 0 });
  expect(lstatSync(join(path(), "link.yaml")).isSymbolicLink()).toBe(true);
  expect(read("target.yaml")).toBe(scenario(2, "concurrency: 4"));
});

it("stops between files at a signal", async () => {
  const names = Array.from({ length: 50 }, (_, index) => write(`s${index}.yaml`, scenario(1, "slots: 4")));
  const isMigrated = (name: string): boolean => read(name).startsWith("lightcone: 2");
  const running = run("migrate", ...names);
  while (!isMigrated("s0.yaml")) await new Promise(setImmediate);
  process.emit("SIGTERM", "SIGTERM");
  const { code, err } = await running;
  const done = names.filter((_, index) => isMigrated(`s${index}.yaml`)).length;
  expect(done).toBeLessThan(50);
  expect([code, err]).toEqual([2, expect.stringContaining(`after ${done} of 50 files`)]);
});

it("leaves an invalid file unchanged and continues with the others", async () => {
  write("invalid.yaml", scenario(1, "slots: many"));
  write("valid.yaml", scenario(1, "work: 1ms"));
  const { code, err } = await run("migrate", "invalid.yaml", "missing.yaml", "valid.yaml");
  expect(code).toBe(3);
  expect(err).toMatch(/invalid\.yaml:3:27:[^]*missing\.yaml/);
  expect(read("invalid.yaml")).toBe(scenario(1, "slots: many"));
  expect(read("valid.yaml")).toBe(scenario(2, "serviceTime: 1ms"));
  expect(files().filter((name) => name.endsWith(".partial"))).toEqual([]);
});

it("finds a gallery scenario by its old name", async () => {
  expect((await run("validate", "messages/paid-twice")).code).toBe(0);
});
