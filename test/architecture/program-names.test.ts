import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { programs } from "../../src/scenario/index.ts";

const NAME = `"(?:${Object.keys(programs).join("|")})"`;
const PROGRAM = String.raw`\bprogram(?:\.name|"\]\))?`;

/** Matches `program.name === "cache"` and `["cache", "queue"].includes(program.name)`. */
const NAME_TEST = new RegExp(String.raw`${PROGRAM} [!=]== ${NAME}|${NAME}\]\.includes\([\w.]*${PROGRAM}\)`);

it.each([
  'program.name !== "cache"',
  '["raft", "queue"].includes(from.program.name)',
  'at([...map, "program"]) === "stream"',
])("recognizes a test of a program's name: %s", (code) => expect(code).toMatch(NAME_TEST));

it("finds no module that tests a program's name instead of a capability", () => {
  const files = readdirSync("src", { recursive: true, encoding: "utf8" }).filter(
    // The conversion of version 1 scenarios must know which keys each program had.
    (file) => /\.tsx?$/.test(file) && !file.startsWith("scenario/migrate/"),
  );
  expect(files.filter((file) => NAME_TEST.test(readFileSync(`src/${file}`, "utf8")))).toEqual([]);
});
