import { useEffect, useState, type ReactNode } from "react";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { goTo } from "../../shared/navigation/url.ts";
import { SiteHeader } from "../../views/site/site-header.tsx";
import { readHistoryLink, type LinkedHistory } from "./history-link.ts";
import { CheckResultPage } from "./check-result-page.tsx";
import { openedHistory, openHistory } from "../../views/file-import/opened-history.ts";
import { createPersistedStore } from "../../shared/browser/persisted-store.ts";
import { OutlineButton } from "../../shared/components/controls.tsx";
import { useAsync } from "../../shared/browser/use-async.ts";
import "./history.css";

/**
 * Default check options. All consistency levels are checked, so that the report shows the weakest level that is
 * violated.
 */
const DEFAULT_OPTIONS = { level: "all" } as const;

/** Shown after a reload if the history did not fit in the URL. */
const HISTORY_LOST_MESSAGE =
  "This history was too large for the URL, so it was lost on reload. Choose the file again.";

const readLink = async (packed: string) => (packed === "" ? undefined : readHistoryLink(packed));

/** Checks a recorded history from a file, a link, or the clipboard in the browser. */
export function HistoryPage({ packed }: { readonly packed: string }): ReactNode {
  const [chosen] = useState<LinkedHistory | string | undefined>(() => {
    if (packed !== "" || !location.hash.includes("?")) return undefined;
    const source = location.hash.endsWith("?example")
      ? { name: "example.jsonl", content: new Blob([EXAMPLE]) }
      : openedHistory();
    return source === undefined ? HISTORY_LOST_MESSAGE : { source, question: DEFAULT_OPTIONS };
  });
  const opened = useAsync(packed, readLink) ?? chosen;
  const isOpening = packed !== "" && opened === undefined;
  return (
    <>
      <SiteHeader place="analyze" />
      <main className="page">
        {typeof opened === "object" ? (
          <CheckResultPage opened={opened} />
        ) : (
          !isOpening && <ChooseHistory problem={opened} />
        )}
      </main>
    </>
  );
}

/** A register history in which the second read is stale. */
const EXAMPLE = [
  '{"process":"alice","type":"invoke","f":"write","value":1,"time":1000000}',
  '{"process":"alice","type":"ok","f":"write","value":1,"time":4000000}',
  '{"process":"alice","type":"invoke","f":"write","value":2,"time":6000000}',
  '{"process":"bob","type":"invoke","f":"read","value":null,"time":7000000}',
  '{"process":"bob","type":"ok","f":"read","value":2,"time":9000000}',
  '{"process":"alice","type":"ok","f":"write","value":2,"time":10000000}',
  '{"process":"carol","type":"invoke","f":"read","value":null,"time":11000000}',
  '{"process":"carol","type":"ok","f":"read","value":1,"time":13000000}',
].join("\n");

const draft = createPersistedStore("lightcone-history-draft", { text: "" });

/** A longer text comes from a file that the user still has, and would use up the storage that saved work needs. */
const MAX_DRAFT_LENGTH = 200_000;

/** Lets the user open or paste a history. `problem` is the error from the previous attempt. */
function ChooseHistory({ problem }: { readonly problem: string | undefined }): ReactNode {
  const [text, setText] = useState(draft.getState().text);
  useEffect(() => draft.setState({ text: text.length > MAX_DRAFT_LENGTH ? "" : text }), [text]);
  return (
    <div className="choose-history fields">
      <h1>Check a recorded history</h1>
      <p className="read">
        Drop a history that your test recorded to see which consistency levels hold. For each violation, the
        page shows the operations that prove it and the results that would have been valid. Nothing leaves
        this browser.
      </p>
      {problem !== undefined && <p role="alert">{problem}</p>}
      <p className="actions">
        <OpenFile className="primary" />
        <OutlineButton onClick={() => goTo("#/history?example")}>Try an example</OutlineButton>
      </p>
      <label>
        Or paste it
        <textarea
          rows={8}
          spellCheck={false}
          placeholder={EXAMPLE.split("\n").slice(0, 2).join("\n")}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <OutlineButton
        disabled={text.trim() === ""}
        onClick={() => openHistory({ name: "pasted history", content: new Blob([text]) })}
      >
        Check
      </OutlineButton>
      <p className="second">
        Formats: Jepsen, Elle, Maelstrom, Knossos, porcupine, PolySI, Plume, AWDIT, dbcop, Cobra, and JSON
        lines as above. The format is detected from the content.
      </p>
    </div>
  );
}
