import { expect, test } from "vitest";
import { styleOfRole, formatPhase } from "../../../../src/ui/views/common/role-style.ts";
import { NodeHistory } from "../../../../src/session/analysis/trace/node-history.ts";

const note = (node: number, text: string, value: number): Parameters<NodeHistory["add"]>[0] => ({
  event: 1,
  timeUs: 0,
  node,
  kind: "role",
  text,
  value,
});

test("uses the program's own name for a term", () => {
  const nodes = new NodeHistory([{}, { termLabel: "ballot" }]);
  nodes.add(note(0, "leader", 4));
  nodes.add(note(1, "acceptor", 129));
  expect(formatPhase(nodes.at(0, 1))).toBe("leader, term 4");
  expect(formatPhase(nodes.at(1, 1))).toBe("acceptor, ballot 129");
  expect(formatPhase(nodes.at(1, 1), true)).toBe("acceptor, b129");
  expect(formatPhase(nodes.at(0, 1), true)).toBe("leader, t4");
});

test("styles leader and candidate roles the same way in every program", () => {
  expect(["leader", "primary", "proposer"].map(styleOfRole)).toEqual(["leader", "leader", "leader"]);
  expect(["candidate", "preparing"].map(styleOfRole)).toEqual(["candidate", "candidate"]);
  expect(styleOfRole("acceptor")).toBe("follower");
});
