import { useEffect, useState, type ReactNode } from "react";
import { DropFile } from "../../views/file-import/drop-file.tsx";
import { PageHead } from "../../views/header/page-head.tsx";
import { ChooseHistory } from "./choose-history.tsx";
import { readHistoryLink, type LinkedHistory } from "./history-link.ts";
import { JudgedPage } from "./judged-page.tsx";
import { openedHistory } from "../../views/file-import/opened-history.ts";
import "./history.css";

/** Until the reader asks otherwise: where a violation begins is worth knowing. */
const USUAL = { level: "all" } as const;

/** After a reload: the address holds small histories only. */
const GONE = "This history was too large for the address, so the reload has lost it. Choose the file again.";

/** A recorded history from a file, a link or the clipboard, judged in this browser. */
export function HistoryPage({ packed }: { readonly packed: string }): ReactNode {
  const [opened, setOpened] = useState<LinkedHistory | string | undefined>(() => {
    if (packed !== "" || !location.hash.includes("?")) return undefined;
    const source = openedHistory();
    return source === undefined ? GONE : { source, question: USUAL };
  });
  useEffect(() => {
    let isWanted = true;
    if (packed !== "") void readHistoryLink(packed).then((read) => isWanted && setOpened(read));
    return () => {
      isWanted = false;
    };
  }, [packed]);
  const isOpening = packed !== "" && opened === undefined;
  return (
    <>
      <DropFile />
      <PageHead here="#/history" />
      <main className="history-page">
        {typeof opened === "object" ? (
          <JudgedPage opened={opened} />
        ) : (
          !isOpening && <ChooseHistory problem={opened} />
        )}
      </main>
    </>
  );
}
