import { useState, type ReactNode } from "react";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { CheckedHistory } from "../../views/check-report/checked-history.tsx";
import { ManualCopyDialog } from "../../shared/components/manual-copy-dialog.tsx";
import { useDeniedCopy } from "../../shared/browser/copy-text.ts";
import { Hatches } from "../../shared/components/hatches.tsx";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { Button } from "../../shared/components/controls.tsx";
import "./report.css";

/** Renders a report for one or more histories. The first invalid history is selected initially. */
export function ReportPage({ reports }: { readonly reports: readonly CheckReport[] }): ReactNode {
  const firstInvalid = reports.findIndex(({ verdict }) => verdict === "invalid");
  const [selectedIndex, setSelectedIndex] = useState(Math.max(0, firstInvalid));
  const isCopyDenied = useDeniedCopy((state) => state.denied !== undefined);
  const report = reports[selectedIndex];
  const common = commonFolder(reports.map(({ file }) => file));
  return (
    <main className="page">
      {reports.length > 1 && (
        <nav className="report-files actions" aria-label="Histories">
          {reports.map(({ file, verdict }, index) => (
            <Button
              // File names are not unique, because the same file may be checked twice.
              // oxlint-disable-next-line react/no-array-index-key
              key={index}
              aria-current={index === selectedIndex ? "true" : undefined}
              aria-label={`${file}: ${verdict}`}
              onClick={() => setSelectedIndex(index)}
            >
              <VerdictShape verdict={verdict} />
              <span>{file.slice(common.length)}</span>
            </Button>
          ))}
        </nav>
      )}
      {report === undefined ? (
        <p>This report has no histories.</p>
      ) : (
        <CheckedHistory key={selectedIndex} report={report} />
      )}
      {isCopyDenied && <ManualCopyDialog />}
      <Hatches />
    </main>
  );
}

/** Returns the longest directory prefix common to all paths. */
function commonFolder([first = "", ...others]: readonly string[]): string {
  let folder = first.replace(/[^/\\]*$/, "");
  while (!others.every((path) => path.startsWith(folder))) folder = folder.replace(/[^/\\]*[/\\]$/, "");
  return folder;
}
