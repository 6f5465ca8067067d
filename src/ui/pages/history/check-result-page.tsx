import { useEffect, useState, type ReactNode } from "react";
import { writeReport, type CheckReport } from "../../../checkers/report/index.ts";
import { CheckedHistory } from "../../views/check-report/checked-history.tsx";
import { ErrorList } from "../../shared/components/error-list.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { saveFile } from "../../shared/browser/save-file.ts";
import { useAsync } from "../../shared/browser/use-async.ts";
import { isFile, linkTo, replaceUrl } from "../../shared/navigation/url.ts";
import { historyHash, type LinkedHistory } from "./history-link.ts";
import { CheckOptionsForm } from "./check-options-form.tsx";
import { LinkButton, OutlineButton, PrimaryButton, TextButton } from "../../shared/components/controls.tsx";
// oxlint-disable-next-line import/default
import workerUrl from "../../../../workers/checker.worker.ts?worker&url";
import type { checkHistoryBlob } from "../../../../workers/history.web.ts";
import type { InputError } from "../../../base/index.ts";
import type { Value } from "../../../history/index.ts";
import { startRemote } from "../../run/engine/remote.ts";

/** Shows the check options and results for one history. */
export function CheckResultPage({ opened }: { readonly opened: LinkedHistory }): ReactNode {
  const [request, setRequest] = useState(opened);
  const { report, suggestedInitial, errors, phase, cancel } = useHistoryCheck(request);
  const hash = useHash(request);
  const form = (
    <CheckOptionsForm
      question={request.question}
      report={report}
      onChange={(question) => setRequest({ ...request, question })}
    />
  );
  const status = (
    <CheckStatus phase={phase} request={request} cancel={cancel} retry={() => setRequest({ ...request })} />
  );
  if (report === undefined)
    return (
      <>
        <h1 className="history-name">{request.source.name}</h1>
        {form}
        {status}
        {errors.length > 0 && (
          <section className="history-errors" role="alert">
            <h2>This history has {errors.length === 1 ? "1 error" : `${errors.length} errors`}</h2>
            <ErrorList errors={errors} />
            <LinkButton href="#/history">Check another</LinkButton>
          </section>
        )}
      </>
    );
  return (
    <CheckedHistory
      report={report}
      optionsForm={
        <>
          {suggestedInitial !== undefined && phase === "done" && (
            <p className="initial-hint actions">
              The verdict assumes that the initial value is null. With the initial value{" "}
              {JSON.stringify(suggestedInitial)}, the history is valid.
              <PrimaryButton
                onClick={() =>
                  setRequest({ ...request, question: { ...request.question, initial: suggestedInitial } })
                }
              >
                Check with initial value {JSON.stringify(suggestedInitial)}
              </PrimaryButton>
            </p>
          )}
          {form}
          {status}
        </>
      }
    >
      <OutlineButton onClick={() => void saveReport(report)}>Save report</OutlineButton>
      {hash === undefined || isFile() ? (
        <span className="quiet">
          {isFile() ? "Links are unavailable in a local file" : "Too large for a link"}: send the report
        </span>
      ) : (
        <CopyButton className="outline" itemName="link" text={linkTo(hash)}>
          Copy link
        </CopyButton>
      )}
      <LinkButton href="#/history">Check another</LinkButton>
    </CheckedHistory>
  );
}

/** Encodes the history and options in the current URL so that they survive a reload. Returns the URL fragment. */
function useHash(request: LinkedHistory): string | undefined {
  const hash = useAsync(request, historyHash);
  useEffect(() => {
    if (hash !== undefined) replaceUrl(hash, {});
  }, [hash]);
  return hash;
}

async function saveReport(report: CheckReport): Promise<void> {
  const { default: template } = await import("virtual:report");
  const name = report.file.replace(/\.\w+$/, "").replace(/\s+/g, "-");
  saveFile(`${name}.report.html`, new Blob([writeReport(template, [report])], { type: "text/html" }));
}

interface Props {
  readonly phase: HistoryCheckState["phase"];
  readonly request: LinkedHistory;
  readonly cancel: () => void;
  readonly retry: () => void;
}

/** Shows the elapsed time with a button to cancel or retry. Renders nothing once the check is done. */
function CheckStatus({ phase, request, cancel, retry }: Props): ReactNode {
  if (phase === "done") return null;
  if (phase === "checking")
    return <CheckProgress key={JSON.stringify(request.question)} request={request} cancel={cancel} />;
  return (
    <p role={phase === "failed" ? "alert" : undefined}>
      {phase === "canceled"
        ? "Canceled."
        : "This browser could not check the history, most likely because it ran out of memory. Use the command line: lightcone check FILE."}{" "}
      <TextButton onClick={retry}>Check again</TextButton>
    </p>
  );
}

function CheckProgress({ request, cancel }: Pick<Props, "request" | "cancel">): ReactNode {
  const [seconds, setSeconds] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setSeconds((before) => before + 1), 1_000);
    return () => clearInterval(timer);
  }, []);
  const megabytes = request.source.content.size / 1e6;
  // Show no progress during the first second.
  if (seconds === 0) return null;
  return (
    <p>
      <progress aria-label="Checking" /> Checking{megabytes >= 1 && ` ${Math.round(megabytes)} MB`} for{" "}
      {seconds} s <TextButton onClick={cancel}>Cancel</TextButton>
    </p>
  );
}

interface HistoryCheckState {
  /** Report from the last completed check. It remains available while the next check runs. */
  readonly report: CheckReport | undefined;
  /** An initial value with which the history would be valid. */
  readonly suggestedInitial?: Value | undefined;
  readonly errors: readonly InputError[];
  readonly phase: "checking" | "done" | "canceled" | "failed";
  readonly cancel: () => void;
}

/** Maximum number of operations drawn for a history. */
const MAX_DRAWN_OPERATIONS = 5_000;

interface CheckOutcome extends Omit<HistoryCheckState, "cancel"> {
  readonly request?: LinkedHistory;
}

/**
 * Checks a history in a new worker for each request. Changing the request or leaving the page terminates the worker
 * immediately.
 */
function useHistoryCheck(request: LinkedHistory): HistoryCheckState {
  const [outcome, setOutcome] = useState<CheckOutcome>({
    report: undefined,
    errors: [],
    phase: "checking",
  });
  const [canceled, setCanceled] = useState<LinkedHistory>();
  const isCanceled = canceled === request;
  useEffect(() => {
    if (isCanceled) return;
    const worker = startRemote<typeof checkHistoryBlob>(workerUrl, "checker");
    const { source, question } = request;
    let isCurrent = true;
    const finish = (patch: Partial<CheckOutcome>): void => {
      worker.stop();
      if (isCurrent) setOutcome((before) => ({ ...before, ...patch, request }));
    };
    Promise.race([
      worker.api(source.files ?? source.content, source.name, {
        ...question,
        operations: MAX_DRAWN_OPERATIONS,
      }),
      worker.crashed,
    ]).then(
      ({ result, suggestedInitial }) =>
        finish(
          result.ok
            ? { report: result.value, suggestedInitial, errors: [], phase: "done" }
            : { report: undefined, errors: result.error, phase: "done" },
        ),
      () => finish({ phase: "failed" }),
    );
    return () => {
      isCurrent = false;
      worker.stop();
    };
  }, [request, isCanceled]);
  const phase = isCanceled ? "canceled" : outcome.request === request ? outcome.phase : "checking";
  return { ...outcome, phase, cancel: () => setCanceled(request) };
}
