import { useEffect, useState, type ReactNode } from "react";
import { DropFile } from "../../views/file-import/drop-file.tsx";
import { PageHead } from "../../views/header/page-head.tsx";
import { ChooseHistory } from "./choose-history.tsx";
import { readHistoryLink, type LinkedHistory } from "./history-link.ts";
import { CheckResultPage } from "./check-result-page.tsx";
import { openedHistory } from "../../views/file-import/opened-history.ts";
import "./history.css";

/**
 * Default check options. All consistency levels are checked, so that the report shows the weakest level that is
 * violated.
 */
const DEFAULT_OPTIONS = { level: "all" } as const;

/** Shown after a reload if the history did not fit in the URL. */
const HISTORY_LOST_MESSAGE =
  "This history was too large for the URL, so it was lost on reload. Choose the file again.";

/** Checks a recorded history from a file, a link, or the clipboard in the browser. */
export function HistoryPage({ packed }: { readonly packed: string }): ReactNode {
  const [opened, setOpened] = useState<LinkedHistory | string | undefined>(() => {
    if (packed !== "" || !location.hash.includes("?")) return undefined;
    const source = openedHistory();
    return source === undefined ? HISTORY_LOST_MESSAGE : { source, question: DEFAULT_OPTIONS };
  });
  useEffect(() => {
    let isCurrent = true;
    if (packed !== "") void readHistoryLink(packed).then((read) => isCurrent && setOpened(read));
    return () => {
      isCurrent = false;
    };
  }, [packed]);
  const isOpening = packed !== "" && opened === undefined;
  return (
    <>
      <DropFile />
      <PageHead currentHash="#/history" />
      <main className="history-page">
        {typeof opened === "object" ? (
          <CheckResultPage opened={opened} />
        ) : (
          !isOpening && <ChooseHistory problem={opened} />
        )}
      </main>
    </>
  );
}
