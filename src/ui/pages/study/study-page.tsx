import { useMemo, useRef, useState, type ReactNode } from "react";
import {
  MAX_STUDY_SEEDS,
  runExperiment,
  Study,
  studyJobs,
  type ExperimentProgress as Progress,
  type StudyResult,
} from "../../../experiments/index.ts";
import {
  describeMethod,
  drawTradeOffs,
  findingsOf,
  type Finding,
  type PointFinding,
} from "../../../reports/index.ts";
import { useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { docHash, withWorkspaceTab } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { useTextSize } from "../../shared/theme/theme-store.ts";
import { NextStep } from "../../views/courses/next-step.tsx";
import { commandLine } from "../../views/experiments/command-line.ts";
import { rememberStudy } from "../../views/experiments/experiment-memory.ts";
import { ExperimentPage } from "../../views/experiments/experiment-page.tsx";
import { Command } from "../../views/experiments/experiment-parts.tsx";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { countIn, formHash, parseScenarioRef } from "../../views/experiments/experiment-urls.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { visitRun } from "../../views/experiments/visit-run.ts";
import { termNamed } from "../../views/glossary/find-terms.ts";
import { GlossaryTerm } from "../../views/glossary/glossary-term.tsx";
import { studyTerms } from "../../views/glossary/study-terms.ts";
import { StudyMatrix, type OpenRun } from "./study-matrix.tsx";
import "./study.css";

/** Runs the scenario's `study`, and shows the same results as `lightcone study`. */
export function StudyPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseScenarioRef(of, query));
  const [seeds, setSeeds] = useState(() => countIn(query, "seeds"));
  const hash = formHash("study", urlParams, [["seeds", seeds?.toString()]]);
  return (
    <ExperimentPage kind="study" {...{ urlParams, hash }}>
      {(scenario) =>
        scenario.hasStudy ? (
          <StudyView {...{ scenario }} seeds={seeds && Math.min(seeds, MAX_STUDY_SEEDS)} onSeeds={setSeeds} />
        ) : (
          <StudyStarter {...{ scenario }} />
        )
      }
    </ExperimentPage>
  );
}

/** Explains how to add a study to a scenario that has none. */
function StudyStarter({ scenario: { paths } }: { readonly scenario: SweepScenario }): ReactNode {
  const service = paths.map((path) => /^(services\.[^.]+)\.concurrency$/.exec(path)?.[1]).find(Boolean);
  const starter = `study:
  question: Which design is best?
  candidates:
    as-is: {}
    ${service === undefined ? "# changed: { PATH: VALUE }" : `three-replicas:\n      ${service}.replicas: 3`}
  require: metric(availability) > 99%
  minimize: latency p99
`;
  return (
    <main className="study study-starter">
      <h2 className="experiment-result">This scenario has no study yet.</h2>
      <p className="experiment-lead">
        A trade-off study runs several designs under the same conditions, and tests each against your
        requirements. In the Edit tab, add this section to the end of the YAML, and change the candidates and
        requirements to your own. Then return here.
      </p>
      <pre className="mono">{starter}</pre>
      <p className="actions">
        <CopyButton className="primary" text={starter} itemName="study section">
          Copy the section
        </CopyButton>
        <a href={docHash("studies", "write-a-study")}>How to write a study</a>
        <a href="#/study/studies/checkout">See a worked study</a>
      </p>
    </main>
  );
}

interface StudyViewProps {
  readonly scenario: SweepScenario;
  /** Default: the study's. */
  readonly seeds: number | undefined;
  readonly onSeeds: (seeds: number) => void;
}

function StudyView({ scenario: { from }, seeds, onSeeds }: StudyViewProps): ReactNode {
  const experiment = useExperiment<{
    readonly result?: StudyResult | undefined;
    readonly progress?: Progress;
  }>(["study", from.source, seeds], {}, async (pool, onProgress) => {
    const study = new Study({ seeds });
    let shownRuns = 0;
    await runExperiment(study, pool.executor(studyJobs(from.source)), {
      signal: pool.signal,
      onProgress(progress) {
        if (study.plan !== undefined) onProgress({ progress });
        // The analysis covers all runs, so it is repeated only when their number has grown by half.
        if (study.progress.runs <= 1.5 * shownRuns) return;
        shownRuns = study.progress.runs;
        onProgress({ result: study.result() });
      },
    });
    onProgress({ result: study.result(), progress: study.progress });
  });
  const { result, progress } = experiment.results;
  const findings = useMemo(() => result && findingsOf(result), [result]);
  const isDone = experiment.phase === "done";
  const open: OpenRun = (run, description) => {
    rememberStudy(from.source.text, location.hash);
    void from.hashOf(run.set, run.seed).then((hash) => visitRun(hash, description));
  };
  const openReport = async (): Promise<void> =>
    goTo(
      `${withWorkspaceTab(await from.hashOf([]), "report")}&report=adr${seeds === undefined ? "" : encodeURIComponent(`;seeds=${seeds}`)}`,
    );
  return (
    <main className="study">
      {result?.plan.question !== undefined && <p className="experiment-lead">{result.plan.question}</p>}
      <h2 className="experiment-result">
        {findings === undefined ? "Trade-off study" : `${isDone ? "" : "So far: "}${findings.headline}`}
      </h2>
      <div className="actions">
        <ExperimentProgress {...{ experiment }} runs={progress?.runs ?? 0} expected={progress?.expected} />
        {isDone && 2 * result!.seeds <= MAX_STUDY_SEEDS && (
          <TextButton onClick={() => onSeeds(2 * result!.seeds)}>Use {2 * result!.seeds} seeds</TextButton>
        )}
        {isDone && <OutlineButton onClick={() => void openReport()}>Write a decision record</OutlineButton>}
        <NextStep />
      </div>
      {result !== undefined && findings !== undefined && (
        <>
          {result.candidates.length > 1 && <TradeOffFigure {...{ result }} />}
          <p className="study-terms actions second">
            Definitions:
            {[...studyTerms, termNamed("p99")!].map((term) => (
              <GlossaryTerm key={term.names[0]} {...{ term }}>
                {term.names.includes("p99") ? "p99" : term.names[0]}
              </GlossaryTerm>
            ))}
          </p>
          <StudyMatrix {...{ result, open }} />
          <p className="second">
            {describeMethod(result)} Select a cell to open its runs.{" "}
            <a href={docHash("studies")}>How studies work</a>
          </p>
          <div className="study-findings">
            {findings.front.length > 0 && (
              <section aria-label="Pareto front">
                <Heading title="Pareto front" />
                <TextList texts={findings.front} />
              </section>
            )}
            <FindingGroups title="Trade-off points" groups={findings.tradeOffPoints} {...{ open }} />
            <FindingGroups title="Sensitivity points" groups={findings.sensitivityPoints} {...{ open }} />
            <FindingGroups
              title="Risks"
              groups={Array.from(
                Map.groupBy(findings.risks, ({ candidate }) => candidate),
                ([candidate, effects]) => ({
                  title: result.candidates[candidate]!.name,
                  effects,
                }),
              )}
              {...{ open }}
            />
            {findings.notes.length > 0 && (
              <section aria-label="Limits of this study">
                <h3>Limits of this study</h3>
                <TextList texts={findings.notes} />
              </section>
            )}
            <section aria-label="Command">
              <Command
                {...{ from }}
                command={commandLine(
                  "study",
                  from.source,
                  seeds === undefined ? [] : [["--seeds", String(seeds)]],
                )}
              />
            </section>
          </div>
        </>
      )}
    </main>
  );
}

function TradeOffFigure({ result }: { readonly result: StudyResult }): ReactNode {
  const ref = useRef<HTMLElement>(null);
  // The figure's text is 12 px high. In projector mode, it is drawn narrower and then enlarged.
  const width = Math.floor((useSize(ref).width * 12) / useTextSize());
  const figure = useMemo(() => (width > 0 ? drawTradeOffs(result, width) : undefined), [result, width]);
  return (
    <figure ref={ref} className="study-figure">
      {figure !== undefined && (
        <>
          <img src={`data:image/svg+xml,${encodeURIComponent(figure.svg)}`} alt={figure.title} />
          <figcaption className="second">{figure.caption}</figcaption>
        </>
      )}
    </figure>
  );
}

/** A heading that opens its definition if it is a term, or the plural of one. */
function Heading({ title }: { readonly title: string }): ReactNode {
  const term = studyTerms.find(({ names }) => title.toLowerCase().startsWith(names[0].toLowerCase()));
  return <h3>{term === undefined ? title : <GlossaryTerm {...{ term }}>{title}</GlossaryTerm>}</h3>;
}

function TextList({ texts }: { readonly texts: readonly string[] }): ReactNode {
  return (
    <ul>
      {texts.map((text) => (
        <li key={text}>{text.replaceAll("`", "")}</li>
      ))}
    </ul>
  );
}

interface FindingGroupsProps {
  readonly title: string;
  readonly groups: readonly (Pick<PointFinding, "title"> & { readonly effects: readonly Finding[] })[];
  readonly open: OpenRun;
}

function FindingGroups({ title, groups, open }: FindingGroupsProps): ReactNode {
  if (groups.length === 0) return null;
  return (
    <section aria-label={title}>
      <Heading {...{ title }} />
      {groups.map((group) => (
        <div key={group.title}>
          <h4>{group.title}</h4>
          <ul>
            {group.effects.map(({ text, run }) => (
              <li key={text}>
                {text.replaceAll("`", "")}{" "}
                <TextButton onClick={() => open(run, `${group.title}: ${text}`)}>Open run</TextButton>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </section>
  );
}
