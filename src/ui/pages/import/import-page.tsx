import { useState, type ReactNode } from "react";
import steadyUrl from "../../../../examples/traces/shop-steady.jsonl.gz?url";
import { formatPlainValue, sum, type InputError } from "../../../base/index.ts";
import type { RankedAssumptions } from "../../../experiments/index.ts";
import {
  describeAssumption,
  formatScenario,
  LATENCY_COLUMNS,
  withAnswer,
  type ImportedSystem,
} from "../../../importers/index.ts";
import {
  Form,
  OutlineButton,
  PrimaryButton,
  Problem,
  SubmitButton,
  TextButton,
  TextInput,
} from "../../shared/components/controls.tsx";
import { DataTable } from "../../shared/components/data-table.tsx";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { ErrorList } from "../../shared/components/error-list.tsx";
import { docHash } from "../../shared/navigation/route.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { chooseFiles, openFile } from "../../views/file-import/opened-file.ts";
import { openTraces, useOpenedTraces } from "../../views/file-import/opened-traces.ts";
import { SitePage, SiteSection } from "../../views/site/site-page.tsx";
import { FILE, findErrors, useReading, useReview } from "./use-import.ts";
import "./import-page.css";

const MAX_QUESTIONS = 8;
const MAX_ROWS = 100;

/** Infers a scenario from traces, as `lightcone import` does. */
export function ImportPage(): ReactNode {
  const files = useOpenedTraces((state) => state.files);
  return (
    <SitePage
      place="build"
      title="Import traces"
      lead="Infer a scenario from the traces of your running system. The files stay in this browser."
    >
      {files.length === 0 ? (
        <div className="import-empty import-result">
          <p className="read">
            Drop OTLP, Jaeger, Zipkin or Tempo JSON here, gzipped or not. Add a recording of an incident to
            show timeouts and retries, and Kubernetes or Istio manifests to show replicas and probes. See{" "}
            <a href={docHash("traces")}>how it works</a>.
          </p>
          <div className="actions">
            <PrimaryButton onClick={chooseFiles}>Choose files</PrimaryButton>
            <OutlineButton onClick={() => void openExample()}>Try the example</OutlineButton>
          </div>
        </div>
      ) : (
        <Files files={files} />
      )}
    </SitePage>
  );
}

async function openExample(): Promise<void> {
  try {
    openTraces([
      new File([await (await fetch(steadyUrl)).blob()], "shop-steady.jsonl.gz", { lastModified: 0 }),
    ]);
  } catch {
    notify({
      subject: "file",
      text: "The example could not be loaded. If you are offline, try again later.",
    });
  }
}

function Files({ files }: { readonly files: readonly File[] }): ReactNode {
  const [sampling, setSampling] = useState("");
  const percent = sampling === "" ? undefined : Number(sampling.replace(/%$/, ""));
  const isValid = percent === undefined || (percent > 0 && percent <= 100);
  const reading = useReading(files, isValid && percent !== undefined ? percent / 100 : undefined);
  const { bytes, spans, system } = reading.results;
  const share = bytes / sum(files.map(({ size }) => size));
  return (
    <>
      <Form
        className="actions import-files"
        onSubmit={(form) => setSampling(formatPlainValue(new FormData(form).get("sampling")).trim())}
      >
        <p className="second">
          {system?.summary} {files.map(({ name }) => name).join(", ")}
        </p>
        <TextButton onClick={chooseFiles}>Add files</TextButton>
        <TextButton onClick={() => useOpenedTraces.setState({ files: [] })}>Start over</TextButton>
        <label>
          Sampling rate{" "}
          <TextInput
            name="sampling"
            size={9}
            placeholder="As stated"
            onBlur={(event) => setSampling(event.currentTarget.value.trim())}
          />
        </label>
      </Form>
      <Problem
        text={isValid ? "" : "The sampling rate must be a percentage above 0 and at most 100, such as 10%."}
      />
      {system === undefined ? (
        <ExperimentProgress
          experiment={reading}
          runs={spans}
          expected={Math.round(spans / share) || undefined}
          unit="span"
          isResumable={false}
        />
      ) : (
        <Imported key={formatScenario(system)} read={system} />
      )}
    </>
  );
}

function Imported({ read }: { readonly read: ImportedSystem }): ReactNode {
  const [system, setSystem] = useState(read);
  const review = useReview(system);
  const { fit, progress, ranking } = review.results;
  const text = formatScenario(system, ranking?.effects, fit?.caution);
  const important = ranking?.important ?? [];
  return (
    <>
      <section className="import-result" aria-label="Predictions">
        <div aria-live="polite">
          <h2>
            {ranking?.predictions[0] ??
              (review.phase === "running" ? "Simulating the assumptions…" : "No predictions yet")}
          </h2>
          {ranking !== undefined && <Loads loads={ranking.loads} />}
          <p className="second">{ranking?.predictions.slice(1).join(" ")}</p>
          {fit?.caution !== undefined && (
            <p>
              <strong>{fit.caution}</strong>
            </p>
          )}
        </div>
        {ranking === undefined && (
          <ExperimentProgress
            experiment={review}
            runs={progress?.runs ?? 0}
            expected={progress?.expected}
            unit="variant"
          />
        )}
        <div className="actions">
          <PrimaryButton onClick={() => openFile({ file: FILE, text, lesson: undefined })}>
            Open the scenario
          </PrimaryButton>
          <DownloadButton className="outline" text={text} fileName={FILE}>
            Download
          </DownloadButton>
          {system !== read && <TextButton onClick={() => setSystem(read)}>Discard my values</TextButton>}
        </div>
      </section>
      {important.length > 0 && (
        <SiteSection
          title="Assumptions that matter"
          description="The traces do not show these. Every result repeats them until you state them."
        >
          <ol className="import-questions">
            {important.slice(0, MAX_QUESTIONS).map(([setting, effect]) => (
              <Question
                key={setting}
                system={system}
                setting={setting}
                effect={effect}
                onAnswer={setSystem}
              />
            ))}
          </ol>
        </SiteSection>
      )}
      {fit !== undefined && (
        <SiteSection title="Measured and simulated latency" description={fit.verdict}>
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- The keyboard must be able to scroll it. */}
          <section className="import-table" aria-label="Latency by endpoint" tabIndex={0}>
            <DataTable columns={LATENCY_COLUMNS}>
              {fit.rows.slice(0, MAX_ROWS).map(([name, ...cells]) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  {cells.map((cell, at) => (
                    // oxlint-disable-next-line react/no-array-index-key -- Columns never move.
                    <td key={at}>{cell}</td>
                  ))}
                </tr>
              ))}
            </DataTable>
          </section>
          {fit.rows.length > MAX_ROWS && (
            <p className="second">The table omits {fit.rows.length - MAX_ROWS} more endpoints.</p>
          )}
        </SiteSection>
      )}
      {system.notes.length > 0 && (
        <SiteSection title="Warnings">
          <ul className="import-notes read">
            {system.notes.map((note) => (
              <li key={note}>{note}</li>
            ))}
          </ul>
        </SiteSection>
      )}
    </>
  );
}

/** Draws the load and its limits as bars on one scale. A line shows the range of a limit with the alternatives. */
function Loads({ loads }: Pick<RankedAssumptions, "loads">): ReactNode {
  const top = Math.max(...loads.map(({ high }) => high));
  const percentOf = (factor: number): string => `${(100 * factor) / top}%`;
  return (
    <dl className="import-loads">
      {loads.map(({ label, text, factor, low, high }) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{text}</dd>
          <dd aria-hidden="true">
            <svg height="16">
              <rect y="2" width={percentOf(factor)} height="12" />
              {low < high && <line x1={percentOf(low)} x2={percentOf(high)} y1="8" y2="8" />}
            </svg>
          </dd>
        </div>
      ))}
    </dl>
  );
}

interface QuestionProps {
  readonly system: ImportedSystem;
  readonly setting: string;
  readonly effect: string;
  readonly onAnswer: (system: ImportedSystem) => void;
}

function Question({ system, setting, effect, onAnswer }: QuestionProps): ReactNode {
  const [text, setText] = useState("");
  const [errors, setErrors] = useState<readonly InputError[]>([]);
  const { value, evidence, consequence } = describeAssumption(system, setting, effect);
  const submit = async (): Promise<void> => {
    const answered = withAnswer(system, setting, text);
    const found = await findErrors(answered, setting);
    setErrors(found);
    if (found.length === 0) onAnswer(answered);
  };
  return (
    <li>
      <div>
        <code>{setting}</code> <span className="second">({evidence})</span>
        <p>{consequence}</p>
      </div>
      <Form className="actions" onSubmit={() => void submit()}>
        <TextInput
          aria-label={`The real value of ${setting}`}
          value={text}
          placeholder={value}
          onChange={setText}
        />
        <SubmitButton disabled={text.trim() === ""}>Set</SubmitButton>
      </Form>
      <div role="alert">{errors.length > 0 && <ErrorList errors={errors} />}</div>
    </li>
  );
}
