import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  eachLink,
  hasLink,
  linksAcross,
  linksBetween,
  representativeLinks,
} from "../../src/runtime/network/link-set.ts";

const COUNT = 6;
const nodes = fc.uniqueArray(fc.nat(COUNT - 1));

function pairs(from: readonly number[], to: readonly number[]): string[] {
  return from.flatMap((a) => to.filter((b) => a !== b).map((b) => `${a}>${b}`));
}

const sorted = (all: Iterable<string>): string[] => [...new Set(all)].sort();

it("linksBetween returns all pairs of nodes in different groups, even if the groups overlap", async () => {
  await fc.assert(
    fc.property(fc.array(nodes, { maxLength: 4 }), (groups) => {
      const naive = groups.flatMap((a, i) => groups.flatMap((b, j) => (i === j ? [] : pairs(a, b))));
      const links = Array.from(eachLink(linksBetween(groups, COUNT)), (link) => link.join(">"));
      expect(links).toEqual(sorted(naive));
    }),
  );
});

it("linksAcross returns all pairs in one direction", async () => {
  await fc.assert(
    fc.property(nodes, nodes, (from, to) => {
      const links = Array.from(eachLink(linksAcross(from, to, COUNT)), (link) => link.join(">"));
      expect(links).toEqual(sorted(pairs(from, to)));
    }),
  );
});

it("a large partition stores one row per side, not one per node", () => {
  const half = Array.from({ length: 400 }, (_, index) => index);
  const links = linksBetween([half, half.map((node) => node + 400)], 800);
  expect(new Set(links).size).toBe(2);
});

it("representativeLinks yields a link for each combination of other sets that any link is in", async () => {
  const linkSet = fc.tuple(nodes, nodes).map(([from, to]) => linksAcross(from, to, COUNT));
  await fc.assert(
    fc.property(linkSet, fc.array(linkSet, { maxLength: 2 }), (links, others) => {
      const combinations = (all: Iterable<readonly [number, number]>): string[] =>
        sorted(Array.from(all, ([from, to]) => others.map((one) => hasLink(one, from, to)).join()));
      expect(combinations(representativeLinks(links, others))).toEqual(combinations(eachLink(links)));
    }),
  );
});
