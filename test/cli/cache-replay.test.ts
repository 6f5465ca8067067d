import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, path } = createCliSandbox();

describe("lightcone cache-replay", () => {
  it("counts the hits for each policy and capacity", async () => {
    write("trace.txt", "a\nb\r\n*\na\n\nc\na\n");
    const { code, out } = await run(
      "cache-replay",
      "trace.txt",
      "--capacity",
      "1,2",
      "--policy",
      "lru,fifo",
      "--json",
    );
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      requests: 5,
      keys: 3,
      policies: [
        { policy: "lru", hits: [0, 2] },
        { policy: "fifo", hits: [0, 1] },
      ],
    });
    expect((await run("cache-replay", "trace.txt", "--capacity", "2")).out).toMatch(
      /^sieve +\d+\.\d\d% \(\d\)/m,
    );
  });

  it("defaults to capacities up to the number of keys, and writes a chart", async () => {
    write("trace.txt", Array.from({ length: 400 }, (_, index) => `key ${(index * index) % 101}`).join("\n"));
    const { code, out } = await run(
      "cache-replay",
      "trace.txt",
      "--column",
      "0",
      "--svg",
      "hits.svg",
      "--json",
    );
    expect(code).toBe(0);
    const { capacity: entries, policies } = JSON.parse(out) as {
      capacity: number[];
      policies: { hits: number[] }[];
    };
    expect(entries).toEqual([1, 2, 4, 7, 13, 26, 51]);
    expect(new Set(policies.map(({ hits }) => hits.at(-1)))).toEqual(new Set([400 - 51]));
    const svg = readFileSync(join(path(), "hits.svg"), "utf8");
    expect(svg).toMatch(
      /<title>Hit ratio over cache size for trace\.txt\. The best policy by number of entries: 1: /,
    );
    expect(svg.match(/class="name"/g)).toHaveLength(policies.length);
    expect(svg).not.toContain("NaN");
  });

  it("reads keys from a column of a table", async () => {
    write("table.csv", "time,key\n1,a\n2,b\n3,a\n");
    const byNumber = await run("cache-replay", "table.csv", "--column", "2", "--capacity", "9", "--json");
    expect(JSON.parse(byNumber.out)).toMatchObject({ requests: 4, keys: 3 });
    expect(byNumber.err).toContain('The first request is for "key"');
    const byName = await run("cache-replay", "table.csv", "--column", "key", "--capacity", "9", "--json");
    expect(JSON.parse(byName.out)).toMatchObject({ requests: 3, keys: 2 });
    expect(byName.err).toBe("");
  });

  it("selects a numeric header by name, and prints the separator", async () => {
    write("years.txt", "2023;2024\n1;a\n2;a\n");
    const { out } = await run("cache-replay", "years.txt", "--column", "name:2024", "--policy", "lru");
    expect(out).toContain("2 requests for 1 key (separator: semicolon)");
  });

  it.each<[string, readonly string[], string[]]>([
    ["an unknown policy", ["trace.txt", "--capacity", "2", "--policy", "lur"], ["lur", "did you mean lru"]],
    ["a capacity of 0", ["trace.txt", "--capacity", "0"], ["whole number"]],
    ["a file that is no text", ["image"], ["image:1:1", "UTF-8"]],
    ["a program or a database", ["binary"], ["binary:2:1", "binary"]],
    ["a packed file", ["trace.gz"], ["compressed", "gunzip trace.gz"]],
    ["a file without a key", ["empty.txt"], ["no keys", "one key per line"]],
    ["a folder", ["."], ["folder"]],
    ["a megabyte in one line", ["long.txt"], ["long.txt:2", "1000000 bytes"]],
    ["a table", ["table.csv"], ["table.csv:1", "commas", "--column 1"]],
    [
      "a folder that is not there",
      ["trace.txt", "--svg", "none/hits.svg"],
      ["--svg", "output directory does not exist"],
    ],
    ["a separator without a column", ["trace.txt", "--separator", "tab"], ["requires --column"]],
    ["a rate without a unit", ["trace.txt", "--rate", "24000"], ["24000/s"]],
  ])("reports an error for %s", async (_, words, parts) => {
    write("trace.txt", "a");
    write("binary", "a\n\0\0b");
    write("trace.gz", new Uint8Array([0x1f, 0x8b, 8]));
    write("table.csv", "1,a\n2,b\n");
    write("image", new Uint8Array([0xff, 0xd8, 0xff, 0xe0, 0, 16]));
    write("empty.txt", "\n\n");
    write("long.txt", `a\n${"x".repeat(1_000_000)}`);
    const { code, err } = await run("cache-replay", ...words);
    expect(code).toBe(3);
    for (const part of parts) expect(err).toContain(part);
  });
});
