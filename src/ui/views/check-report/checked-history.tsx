import { useState, type ReactNode } from "react";
import { formatLevelVerdict } from "../../../checkers/index.ts";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatReportMarkdown } from "./report-markdown.ts";
import { firstLevel, CheckReportView } from "./check-report-view.tsx";

interface Props {
  readonly report: CheckReport;
  /** Additional buttons next to "Copy as text". */
  readonly children?: ReactNode;
  /** Content shown between the heading and the report, such as the check options. */
  readonly optionsForm?: ReactNode;
}

/**
 * Shows the report of a checked history under its file name. The consistency level that determined the overall verdict
 * is selected initially.
 */
export function CheckedHistory({ report, children, optionsForm }: Props): ReactNode {
  const [level, setLevel] = useState(() => firstLevel(report));
  const shown = level in report.levels ? level : firstLevel(report);
  const name = report.file.replace(/^.*[/\\]/, "");
  const verdicts = Object.values(report.verdicts);
  // Levels are ordered from strong to weak.
  const [decisive] = Object.entries(report.verdicts).find(([, verdict]) => verdict === report.verdict)!;
  const countOf = (wanted: string): number => verdicts.filter((verdict) => verdict === wanted).length;
  return (
    <>
      <header className="check-head actions">
        <h1 title={report.file}>{name}</h1>
        <VerdictMark verdict={report.verdict} label={formatLevelVerdict(decisive, report.verdict)} />
        {verdicts.length > 1 && (
          <span className="second">
            {report.verdict === "unknown"
              ? `${countOf("unknown")} of ${verdicts.length} levels unknown`
              : `${countOf("invalid") || "none"} of ${verdicts.length} levels violated`}
          </span>
        )}
        <p className="check-actions actions">
          <CopyButton
            className="outline"
            itemName="report as text"
            text={formatReportMarkdown(report, shown)}
          >
            Copy as text
          </CopyButton>
          {children}
        </p>
      </header>
      {optionsForm}
      <CheckReportView report={report} level={shown} onLevel={setLevel} />
    </>
  );
}
