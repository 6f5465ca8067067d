import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, files, path, interrupt } = createCliSandbox();

const report = ["report", "pairs/fencing", "--format", "postmortem", "--workers", "1"];
const read = (name: string): string => readFileSync(join(path(), name), "utf8");

it("writes a postmortem with its figures and links, and a replay command that works", async () => {
  const { code } = await run(
    ...report,
    "--set",
    "cluster.options.fencing=false",
    "--out",
    join(path(), "a.md"),
    "--base-url",
    "https://example.com/app/",
  );
  expect(code).toBe(0);
  expect(files()).toEqual(expect.arrayContaining(["a.md", "a.figure-1.svg", "a.figure-2.svg"]));
  expect(read("a.md")).toContain(
    "[run-1]: <https://example.com/app/#/run/pairs/fencing?seed=1&set=cluster.options.fencing%3Dfalse&at=4.5s>",
  );
  const [, fixed] = read("a.md").match(/(?<=^npx lightcone ).*/gm)!;
  expect((await run(...fixed!.split(" "))).out).toContain("Linearizable");
});

it("writes one HTML file, and rejects what it would ignore", async () => {
  const design = report.with(3, "design");
  const before = files();
  expect((await run(...design, "--out", join(path(), "d.pdf"))).err).toMatch(/print\s+the\s+HTML/);
  expect((await run(...report, "--growth", "10%/month")).err).toMatch(/does\s+not\s+use\s+this\s+option/);
  expect((await run(...design, "--out", join(path(), "d.html"))).code).toBe(0);
  expect(files().filter((name) => !before.includes(name))).toEqual(["d.html"]);
  expect(read("d.html")).toMatch(/^<!doctype html>.*alt="Container diagram"/s);
});

it.each(["b.md", "c.figure-2.svg"])("does not overwrite %s", async (name) => {
  write(name, "mine");
  const before = files();
  const { code, err } = await run(...report, "--out", join(path(), `${name[0]!}.md`));
  expect([code, read(name), files()]).toEqual([3, "mine", before]);
  expect(err).toMatch(/already\s+exists/);
});

it("rejects an unknown format and an invalid base URL", async () => {
  expect((await run("report", "pairs/fencing", "--format", "postmortm")).err).toMatch(/postmortem/);
  expect((await run(...report, "--base-url", "example.com")).code).toBe(3);
});

it("leaves no file if it is interrupted", () => {
  const before = files();
  const { err } = interrupt(500, ...report.with(1, "overload/metastable-failure"));
  expect(err).toContain("No file was written");
  expect(files()).toEqual(before);
});
