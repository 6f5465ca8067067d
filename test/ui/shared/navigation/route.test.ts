import { expect, it } from "vitest";
import { decodeExamQuestion, parseRoute } from "../../../../src/ui/shared/navigation/route.ts";

it.each(["A", "AAAAA", "a b"])("ignores the exam question %j, which is not base64", (question) => {
  expect(decodeExamQuestion({ question, family: "objects" })).toEqual({ family: "objects" });
});

it("resolves the old name of a gallery scenario", () => {
  expect(parseRoute("#/run/messages/paid-twice?seed=2", "")).toMatchObject({
    name: "messages/duplicate-delivery",
    seed: "2",
  });
  expect(parseRoute("#/sweep/overload/two-choices", "")).toMatchObject({
    of: "overload/power-of-two-choices",
  });
});
