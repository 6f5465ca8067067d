import { writeFileSync } from "node:fs";
import { writeReport, type CheckReport } from "../../../checkers/report/index.ts";
import { EXIT, type ExitCode } from "../../exit-code.ts";
import { fileProblem } from "../../io-error.ts";
import { printInputErrors } from "../../output/print.ts";

/** Writes the check results as a self-contained HTML report. */
export async function writeReportFile(
  file: string,
  reports: readonly CheckReport[],
  json: boolean,
): Promise<ExitCode> {
  const { default: template } = await import("virtual:report");
  try {
    writeFileSync(file, writeReport(template, reports));
    return EXIT.valid;
  } catch (error) {
    const problem = fileProblem(error as NodeJS.ErrnoException, "written");
    return printInputErrors([{ file, line: 0, column: 0, problem }], json);
  }
}
