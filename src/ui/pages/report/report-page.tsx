import { useState, type ReactNode } from "react";
import type { Judgement } from "../../../judge/index.ts";
import { JudgedHistory } from "../../views/check-report/judged-history.tsx";
import { CopyByHand } from "../../shared/components/copy-by-hand.tsx";
import { useRefusedCopy } from "../../shared/components/copy-text.ts";
import { Hatches } from "../../shared/components/hatches.tsx";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import "./report.css";

/** A report: one history, or a list of them with the first violation open. */
export function ReportPage({ judgements }: { readonly judgements: readonly Judgement[] }): ReactNode {
  const worst = judgements.findIndex(({ verdict }) => verdict === "invalid");
  const [place, setPlace] = useState(Math.max(0, worst));
  const isCopyRefused = useRefusedCopy((state) => state.refused !== undefined);
  const judgement = judgements[place];
  const common = commonFolder(judgements.map(({ file }) => file));
  return (
    <main className="report-page">
      {judgements.length > 1 && (
        <nav className="report-files" aria-label="Histories">
          {judgements.map(({ file, verdict }, index) => (
            <button
              // The same file may be judged twice.
              // oxlint-disable-next-line react/no-array-index-key
              key={index}
              type="button"
              aria-current={index === place ? "true" : undefined}
              aria-label={`${file}: ${verdict}`}
              onClick={() => setPlace(index)}
            >
              <VerdictShape verdict={verdict} />
              <span>{file.slice(common.length)}</span>
            </button>
          ))}
        </nav>
      )}
      {judgement === undefined ? (
        <p>This report has no histories.</p>
      ) : (
        <JudgedHistory key={place} judgement={judgement} />
      )}
      {isCopyRefused && <CopyByHand />}
      <Hatches />
    </main>
  );
}

/** The folders with which all paths begin: they tell no file from another. */
function commonFolder([first = "", ...others]: readonly string[]): string {
  let folder = first.replace(/[^/\\]*$/, "");
  while (!others.every((path) => path.startsWith(folder))) folder = folder.replace(/[^/\\]*[/\\]$/, "");
  return folder;
}
