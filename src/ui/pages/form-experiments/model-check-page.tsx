import { proxy } from "comlink";
import type { ReactNode } from "react";
import {
  formatInterleavingCount,
  formatModelCheckHeadline,
  formatPropertyName,
  MODEL_CHECK_ENDS,
  modelCheckCaveats,
  type CounterexampleStep,
  type InterleavingCount,
  type ModelCheckReport,
  type Property,
} from "../../../experiments/index.ts";
import { generatedRunHash } from "../../run/worker-pool/run-source.ts";
import { DownloadButton } from "../../shared/components/download-button.tsx";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { formatInteger } from "../../shared/format/time.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { formatFormErrors, withLabels, type Field } from "./fields.ts";
import { Details, FormExperimentPage, type FormExperiment, type Inputs } from "./form-experiment.tsx";
import { modelCheckCommand, modelCheckFields, withBounds } from "./model-check-form.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { visitRun } from "../../views/experiments/visit-run.ts";
import { DataTable } from "../../shared/components/data-table.tsx";

const MODEL_CHECKING: FormExperiment = {
  kind: "model-check",
  title: "Model checking",
  explanation:
    "Explores every order of messages, timeouts and crashes within the bounds, and reports the shortest counterexample. Start with tight bounds, because each additional timeout, crash or operation multiplies the number of states. An empty field keeps the value shown in gray.",
  fieldsOf: modelCheckFields,
  commandOf: ({ scenario, fields, values }) => modelCheckCommand(scenario.from.source, fields, values),
  Outcome,
};

/** Checks all interleavings within bounds, like `lightcone model-check`. */
export function ModelCheckPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  return <FormExperimentPage experiment={MODEL_CHECKING} {...{ of, query }} />;
}

interface ModelCheckState {
  readonly states: number;
  readonly report?: ModelCheckReport;
  readonly count?: InterleavingCount;
}

function Outcome({ scenario, fields, values }: Inputs): ReactNode {
  const source = withBounds(scenario.from.source, fields, values);
  const maxStates = Number(values["maxStates"]);
  const isCounting = values["task"] === "count";
  const experiment = useExperiment<ModelCheckState>(
    ["model-check", source, maxStates, isCounting],
    { states: 0 },
    async (pool, onProgress) => {
      const onStates = proxy((states: number) => onProgress({ states }));
      const outcome = isCounting
        ? await pool.call((api) => api.countInterleavings(source))
        : await pool.call((api) => api.checkModel(source, maxStates, onStates));
      if (!outcome.ok) return withLabels(formatFormErrors(outcome.error), fields);
      onProgress("result" in outcome.value ? { report: outcome.value } : { count: outcome.value });
      return undefined;
    },
    // The search has one table of visited states, so it runs on one thread.
    { maxWorkers: 1 },
  );
  const { report, count, states } = experiment.results;
  if (report !== undefined) return <Report {...{ report, fields }} engine={scenario.engine} />;
  if (count !== undefined)
    return <h2 className="experiment-result">{withLabels(formatInterleavingCount(count), fields)}</h2>;
  const headlines = {
    running: isCounting ? "Counting the interleavings…" : "Exploring the states…",
    canceled: "Canceled without a verdict.",
    failed: "The model checker could not run.",
    done: "",
  };
  return (
    <>
      <h2 className="experiment-result">{headlines[experiment.phase]}</h2>
      <ExperimentProgress
        experiment={experiment}
        runs={states}
        expected={isCounting ? undefined : maxStates}
        bound="at most"
        unit="state"
        isResumable={false}
      />
    </>
  );
}

interface ReportProps {
  readonly report: ModelCheckReport;
  readonly fields: readonly Field[];
  readonly engine: string;
}

function Report({ report: { result, counterexample, steps }, fields, engine }: ReportProps): ReactNode {
  const { properties, ended, states, transitions, depth } = result;
  const violated = properties.find(({ finding }) => finding === "violated");
  const why = violated?.why;
  const advice = ended === "complete" ? "" : ". Tighten the bounds, or raise the limit";
  const labelOf = (bound: string): string => fields.find(({ name }) => name === bound)?.label ?? bound;
  const caveats = modelCheckCaveats({ ...result, reachedBounds: result.reachedBounds.map(labelOf) });
  return (
    <>
      <h2 className="experiment-result">{formatModelCheckHeadline(result)}</h2>
      {/* A violation can start with a node's name, which must not be capitalized. */}
      <p className="experiment-lead outcome">
        {why === undefined ? MODEL_CHECK_ENDS[ended] + advice : `Violation: ${why.replace(/\.$/, "")}`}.
      </p>
      {counterexample !== undefined && (
        <Counterexample
          text={counterexample}
          {...{ steps, engine }}
          isInvariant={violated?.kind === "invariant"}
        />
      )}
      {properties.length > 0 && <Properties {...{ properties, fields }} />}
      <Details
        entries={[
          [
            "explored",
            `${formatInteger(states)} states and ${formatInteger(transitions)} transitions, to depth ${depth}`,
          ],
          ...caveats,
        ]}
      />
    </>
  );
}

interface CounterexampleProps {
  readonly text: string;
  readonly steps: readonly CounterexampleStep[];
  /** Whether an invariant of the program is violated. A run checks no other kind of property. */
  readonly isInvariant: boolean;
  readonly engine: string;
}

function Counterexample({ text, steps, engine, isInvariant }: CounterexampleProps): ReactNode {
  const file = "counterexample.yaml";
  const open = async (count: number): Promise<void> =>
    visitRun(
      await generatedRunHash({ engine, file, text, seed: "1" }, steps[count - 1]?.atUs ?? 0),
      `The model checker's counterexample, opened after step ${count} of ${steps.length}.${isInvariant ? "" : " The run's verdict does not cover the violated property."}`,
    );
  return (
    <>
      <DataTable caption="Shortest counterexample" columns={["Step", "Event", "Sends"]}>
        {steps.map(({ node, action, sends }, index) => (
          // oxlint-disable-next-line react/no-array-index-key
          <tr key={index}>
            <th scope="row">
              <TextButton title="Open the run at this step" onClick={() => void open(index + 1)}>
                Step {index + 1}
              </TextButton>
            </th>
            <td>
              <b>{node}</b> {action}
            </td>
            <td>{sends === "" ? "–" : sends}</td>
          </tr>
        ))}
      </DataTable>
      <p className="actions">
        <OutlineButton onClick={() => void open(steps.length)}>Open as a run</OutlineButton>
        <DownloadButton text={text} fileName={file}>
          Download the counterexample
        </DownloadButton>
      </p>
    </>
  );
}

const MARKS = {
  holds: ["valid", "Holds"],
  violated: ["invalid", "Violated"],
  unknown: ["unknown", "Undecided"],
} as const;

function Properties({
  properties,
  fields,
}: {
  readonly properties: readonly Property[];
  readonly fields: readonly Field[];
}): ReactNode {
  return (
    <DataTable aria-label="Properties" columns={["Property", "Result"]}>
      {properties.map((property, index) => {
        const { finding, why, steps } = property;
        const [verdict, label] = MARKS[finding];
        const note = why ?? (steps === undefined ? undefined : `first true after step ${steps}`);
        return (
          // Two systems can have the same invariant.
          // oxlint-disable-next-line react/no-array-index-key
          <tr key={index}>
            <th scope="row">{formatPropertyName(property)}</th>
            <td>
              <VerdictMark {...{ verdict, label }} />{" "}
              {finding !== "violated" && note !== undefined && (
                <span className="quiet">{withLabels(note, fields)}</span>
              )}
            </td>
          </tr>
        );
      })}
    </DataTable>
  );
}
