import { useEffect, useState, type ReactNode } from "react";
import { err, ok, type Result } from "../../../base/index.ts";
import type { Conclusion } from "../../../session/index.ts";
import { DEBOUNCED, useExperiment } from "../../run/worker-pool/use-experiment.ts";
import { ResultMark } from "../../shared/components/verdict-mark.tsx";
import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { findScenario, scenarioName } from "../../shared/catalog/scenarios.ts";
import { withWorkspaceTab } from "../../shared/navigation/route.ts";
import { goTo, historyEntryState, replaceUrl } from "../../shared/navigation/url.ts";
import { LinkButton, OutlineButton } from "../../shared/components/controls.tsx";
import { SiteHeader } from "../site/site-header.tsx";
import { WorkspaceBar, type BarTab } from "../workspace/workspace-bar.tsx";
import { experimentHash, recall, remember, type ExperimentKind } from "./experiment-memory.ts";
import { thresholdHash } from "./experiment-urls.ts";
import { ShareExperiment } from "./share-experiment.tsx";
import { useSweepScenario, type SweepScenario } from "./use-sweep-scenario.ts";
import "../common/run-result.css";
import "./experiment.css";

const STUDY_RUN = "This is one run of a study. Open the Run tab, and choose Back to the study.";

/** The title of each experiment and, unless it applies to every scenario, the test of whether it does. */
const EXPERIMENTS: Readonly<
  Record<ExperimentKind, readonly [string, ((scenario: SweepScenario) => Result<unknown, string>)?]>
> = {
  sweep: ["Sweep"],
  study: [
    "Trade-off study",
    ({ hasStudy, from }) => (!hasStudy && /^study:/m.test(from.source.text) ? err(STUDY_RUN) : ok(true)),
  ],
  sensitivity: ["Sensitivity analysis"],
  optimize: ["Optimization"],
  threshold: ["Recovery threshold", ({ threshold }) => threshold],
  "scaled-run": ["Scaled run"],
  "rare-event": ["Rare events", ({ gauges }) => gauges],
  fuzz: ["Fuzz", ({ fuzzed }) => fuzzed],
  "model-check": ["Model checking", ({ modelBounds }) => modelBounds],
};

interface Props {
  readonly kind: ExperimentKind;
  readonly urlParams: ScenarioRef;
  /** The URL fragment that restores the page's current state. */
  readonly hash: string;
  /** Renders the experiment's `aside` and `main`. Called only if the experiment applies to the scenario. */
  readonly children: (scenario: SweepScenario) => ReactNode;
}

/** The frame of every experiment. It loads the scenario, and explains why if the experiment cannot run on it. */
export function ExperimentPage({ kind, urlParams, hash, children }: Props): ReactNode {
  const { results, error, retry } = useSweepScenario(urlParams);
  const { scenario } = results;
  const [title, check] = EXPERIMENTS[kind];
  const applies = scenario && check?.(scenario);
  const problem = applies?.ok === false ? applies.error : error;
  const isOpen = scenario !== undefined && problem === undefined;
  useEffect(() => replaceUrl(hash, historyEntryState()), [hash]);
  useEffect(() => {
    if (isOpen) remember(urlParams, { lastKind: kind, hashes: { [kind]: hash } });
  }, [isOpen, urlParams, kind, hash]);
  return (
    <>
      <Header {...{ kind, urlParams, hash, scenario }} hasFailed={error !== undefined} />
      {isOpen ? (
        <div className="experiment-page">{children(scenario)}</div>
      ) : problem === undefined ? (
        <main className="experiment-error quiet">Reading the scenario…</main>
      ) : (
        <main className="experiment-error">
          <h2 className="experiment-result">
            {scenario ? `${title}: not applicable to this scenario.` : "The scenario could not be opened."}
          </h2>
          <p className="experiment-lead" role="alert">
            {problem.replaceAll("`", "")}
          </p>
          <p className="actions">
            <LinkButton href="#/analyze">Choose another scenario</LinkButton>
            {scenario === undefined && <OutlineButton onClick={retry}>Try again</OutlineButton>}
          </p>
        </main>
      )}
    </>
  );
}

interface HeaderProps extends Omit<Props, "children"> {
  readonly scenario: SweepScenario | undefined;
  readonly hasFailed: boolean;
}

/** The site header, the workspace bar, and the experiments that apply. */
function Header({ kind, urlParams, hash, scenario, hasFailed }: HeaderProps): ReactNode {
  const [isSharing, setIsSharing] = useState(false);
  const { of, seed, set } = urlParams;
  const ref = { of, ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
  const entry = findScenario(scenarioName(scenario?.from.source.file ?? "") ?? of);
  const tabs: BarTab[] = ["run", "edit", "compare", "experiments", "report"];
  const openTab = async (tab: BarTab): Promise<void> => {
    if (tab === "experiments" || scenario === undefined) return;
    goTo(withWorkspaceTab(recall(ref).runHash ?? (await scenario.from.hashOf([])), tab));
  };
  const offered = (Object.keys(EXPERIMENTS) as ExperimentKind[]).filter(
    (id) => id === kind || (scenario && isOffered(id, scenario)),
  );
  const hashOf = (id: ExperimentKind): string =>
    // A search starts as soon as its page opens, and would take hours at full size.
    id === "threshold" && scenario?.largeRun !== undefined && scenario.isScalable
      ? (recall(ref).hashes?.threshold ?? thresholdHash({ ...ref, scale: "auto" }))
      : experimentHash(ref, id);
  return (
    <>
      <SiteHeader place="analyze" />
      <WorkspaceBar
        title={scenario?.title ?? entry?.title ?? (hasFailed ? "Not opened" : "Opening…")}
        isInGallery={scenario && entry !== undefined}
        tabs={scenario === undefined ? [] : entry?.lesson === undefined ? tabs : ["lesson", ...tabs]}
        current="experiments"
        onSelect={(tab) => void openTab(tab)}
        // The verdict of the scenario as written would seem to be that of a study's candidates.
        status={
          scenario &&
          kind !== "study" &&
          scenario.largeRun === undefined && <Verdict {...{ scenario, seed }} />
        }
      >
        <OutlineButton onClick={() => setIsSharing(true)}>Share</OutlineButton>
      </WorkspaceBar>
      {isSharing && <ShareExperiment {...{ hash }} onClose={() => setIsSharing(false)} />}
      <nav className="experiment-kinds actions" aria-label="Experiments">
        <div className="segments">
          {offered.map((id) => (
            <a
              key={id}
              className="button"
              href={id === kind ? hash : hashOf(id)}
              aria-current={id === kind ? "page" : undefined}
            >
              {EXPERIMENTS[id][0]}
            </a>
          ))}
        </div>
        {scenario?.side !== undefined && (
          <p className="second">Experiments run the first side of this pair: {scenario.side}</p>
        )}
      </nav>
    </>
  );
}

function isOffered(kind: ExperimentKind, scenario: SweepScenario): boolean {
  // If a large scenario does not scale, the page says why.
  if (kind === "scaled-run") return scenario.isScalable || scenario.largeRun !== undefined;
  return EXPERIMENTS[kind][1]?.(scenario).ok !== false;
}

/** Shows the result of the run that the workspace's other tabs show. This repeats the run, so large runs omit it. */
function Verdict(props: { readonly scenario: SweepScenario; readonly seed: string | undefined }): ReactNode {
  const { source } = props.scenario.from;
  const { conclusion } = useExperiment<{ readonly conclusion?: Conclusion }>(
    ["verdict", source, props.seed],
    {},
    async (pool, onProgress) =>
      onProgress({ conclusion: await pool.call((api) => api.summarize(source, props.seed)) }),
    // The delay leaves the spare worker to the experiment.
    DEBOUNCED,
  ).results;
  if (conclusion === undefined) return null;
  return (
    <span className="run-result" title={conclusion.detail}>
      <span className="visually-hidden">Result: </span>
      <ResultMark conclusion={conclusion} />
    </span>
  );
}
