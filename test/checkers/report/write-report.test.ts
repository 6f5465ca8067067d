import { expect, test } from "vitest";
import { checkHistory, writeReport } from "../../../src/checkers/report/index.ts";

const template = '<script id="reports" type="application/json">\n[]\n</script>';

test("embeds the check results in the report, escaped so that no history can close the script tag", () => {
  const entry = { process: 1, f: "read", key: "</script><b>$&" } as const;
  const checkReport = checkHistory([
    { ...entry, type: "invoke" },
    { ...entry, type: "ok", value: 7 },
  ]);
  const report = writeReport(template, [checkReport]);
  expect(report.match(/</g)).toHaveLength(2);
  const json = report.slice(report.indexOf(">") + 1, report.lastIndexOf("<"));
  expect(JSON.parse(json)).toEqual([JSON.parse(JSON.stringify(checkReport))]);
});
