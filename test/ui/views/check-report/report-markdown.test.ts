import { expect, test } from "vitest";
import { formatReportMarkdown } from "../../../../src/ui/views/check-report/report-markdown.ts";
import { staleReadReport } from "./fixtures.ts";

test("includes the verdict, the operations with their line numbers, and the expected result", () => {
  const text = formatReportMarkdown(staleReadReport, "linearizable");
  expect(text).toContain("**history: linearizable is invalid**");
  expect(text).toContain("- bob: `read = 1` (lines 7 and 8, 0.04 s, for 10 ms)");
  expect(text).toContain("  - expected `2`, after write 2 by alice");
});
