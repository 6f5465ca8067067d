import { useEffect, useState, type ReactNode } from "react";
import { writeReport, type Judgement } from "../../../judge/index.ts";
import { JudgedHistory } from "../../views/check-report/judged-history.tsx";
import { ErrorLine } from "../run/error-line.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { saveFile } from "../../shared/components/save-file.ts";
import { replaceAddress } from "../../shared/navigation/address.ts";
import { isFile } from "../../shared/navigation/is-file.ts";
import { historyHash, type LinkedHistory } from "./history-link.ts";
import { JudgingStatus } from "./judging-status.tsx";
import { QuestionForm } from "./question-form.tsx";
import { useJudgement } from "./use-judgement.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Shows the check options and results for one history. */
export function JudgedPage({ opened }: { readonly opened: LinkedHistory }): ReactNode {
  const [asked, setAsked] = useState(opened);
  const { judgement, errors, phase, cancel } = useJudgement(asked);
  const hash = useHash(asked);
  const form = (
    <QuestionForm
      question={asked.question}
      judgement={judgement}
      onChange={(question) => setAsked({ ...asked, question })}
    />
  );
  const status = (
    <JudgingStatus phase={phase} asked={asked} cancel={cancel} again={() => setAsked({ ...asked })} />
  );
  if (judgement === undefined)
    return (
      <>
        <h1 className="history-name">{asked.source.name}</h1>
        {form}
        {status}
        {errors.length > 0 && <Mistakes errors={errors} />}
      </>
    );
  return (
    <JudgedHistory
      judgement={judgement}
      question={
        <>
          {form}
          {status}
        </>
      }
    >
      <button type="button" className="outline" onClick={() => void saveReport(judgement)}>
        Save report
      </button>
      {hash === undefined || isFile() ? (
        <span className="quiet link-too-long">
          {isFile() ? "A page from a file has no links" : "Too large for a link"}: send the report
        </span>
      ) : (
        <CopyButton className="outline" what="link" text={location.href.replace(/#.*$/, hash)}>
          Copy link
        </CopyButton>
      )}
      <a className="button outline" href="#/history">
        Judge another
      </a>
    </JudgedHistory>
  );
}

/** Encodes the history and options in the current URL so that they survive a reload. Returns the URL fragment. */
function useHash(asked: LinkedHistory): string | undefined {
  const [hash, setHash] = useState<string>();
  useEffect(() => {
    let isWanted = true;
    void historyHash(asked).then((found) => {
      if (!isWanted) return;
      setHash(found);
      if (found !== undefined) replaceAddress(found, {});
    });
    return () => {
      isWanted = false;
    };
  }, [asked]);
  return hash;
}

async function saveReport(judgement: Judgement): Promise<void> {
  const { default: template } = await import("virtual:report");
  const name = judgement.file.replace(/\.\w+$/, "").replace(/\s+/g, "-");
  saveFile(`${name}.report.html`, new Blob([writeReport(template, [judgement])], { type: "text/html" }));
}

function Mistakes({ errors }: Pick<ReturnType<typeof useJudgement>, "errors">): ReactNode {
  const uniqueKey = createUniqueKeys();
  return (
    <section className="history-mistakes" role="alert">
      <h2>{errors.length === 1 ? "One thing is" : `${errors.length} things are`} wrong with this history</h2>
      <ol>
        {errors.slice(0, 20).map((error) => (
          <ErrorLine key={uniqueKey(`${error.line}:${error.column} ${error.problem}`)} error={error} />
        ))}
      </ol>
      <a className="button outline" href="#/history">
        Judge another
      </a>
    </section>
  );
}
