import { useState, type ReactNode } from "react";
import { formatLevelVerdict } from "../../../checkers/index.ts";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatReportMarkdown } from "./report-markdown.ts";
import { firstLevel, CheckReportView } from "./check-report-view.tsx";

interface Props {
  readonly judgement: CheckReport;
  /** Additional buttons next to "Copy as text". */
  readonly children?: ReactNode;
  /** Content shown between the heading and the report, such as the check options. */
  readonly question?: ReactNode;
}

/** Shows the report of a checked history under its file name, opened at the level that decided the verdict. */
export function CheckedHistory({ judgement, children, question }: Props): ReactNode {
  const [level, setLevel] = useState(() => firstLevel(judgement));
  const shown = level in judgement.levels ? level : firstLevel(judgement);
  const name = judgement.file.replace(/^.*[/\\]/, "");
  const verdicts = Object.values(judgement.verdicts);
  // Levels are ordered from strong to weak.
  const [decisive] = Object.entries(judgement.verdicts).find(([, verdict]) => verdict === judgement.verdict)!;
  const countOf = (wanted: string): number => verdicts.filter((verdict) => verdict === wanted).length;
  return (
    <>
      <header className="judged-head">
        <h1 title={judgement.file}>{name}</h1>
        <VerdictMark verdict={judgement.verdict} word={formatLevelVerdict(decisive, judgement.verdict)} />
        {verdicts.length > 1 && (
          <span className="second">
            {judgement.verdict === "unknown"
              ? `${countOf("unknown")} of ${verdicts.length} levels unknown`
              : `${countOf("invalid") || "none"} of ${verdicts.length} levels violated`}
          </span>
        )}
        <p className="judged-actions">
          <CopyButton className="outline" what="report as text" text={formatReportMarkdown(judgement, shown)}>
            Copy as text
          </CopyButton>
          {children}
        </p>
      </header>
      {question}
      <CheckReportView judgement={judgement} level={shown} onLevel={setLevel} />
    </>
  );
}
