import {
  useCallback,
  useEffect,
  useMemo,
  useState,
  type Dispatch,
  type ReactNode,
  type SetStateAction,
} from "react";
import { PageHead } from "../../views/header/page-head.tsx";
import { historyEntryState, goTo, replaceUrl } from "../../shared/navigation/url.ts";
import { OptimizeView } from "./optimize/optimize-view.tsx";
import { SensitivityView } from "./sensitivity/sensitivity-view.tsx";
import { parseSweepPlan } from "./form/parse-plan.ts";
import { Results } from "./results.tsx";
import { useVariations } from "./sample/use-variations.ts";
import { parseSweepUrl, sweepHash, type SweepUrl } from "../../views/experiments/sweep-url.ts";
import { SweepDetails } from "./sweep-details.tsx";
import { metricsOf, SweepForm, type Draft } from "./form/sweep-form.tsx";
import { useSweepScenario, type SweepScenario } from "./use-sweep-scenario.ts";
import { useSweep } from "./use-sweep.ts";
import { initialParamValues } from "./form/values-form.ts";
import "./sweep.css";

/** Runs a parameter sweep: every combination of values, each with many seeds. */
export function SweepPage({ of, query }: { readonly of: string; readonly query: string }): ReactNode {
  const [urlParams] = useState(() => parseSweepUrl(of, query));
  const document = useSweepScenario(urlParams);
  return (
    <>
      <PageHead title="Parameter sweep" />
      {typeof document === "string" ? (
        <main className="sweep-error">
          <p className="sweep-result">There is nothing to sweep.</p>
          <p role="alert">{document}</p>
        </main>
      ) : document === undefined ? (
        <main className="sweep-error">
          <p className="quiet">Reading the scenario…</p>
        </main>
      ) : (
        <Experiment document={document} initialUrl={urlParams} />
      )}
    </>
  );
}

/** Default number of seeds per combination. */
const DEFAULT_SEEDS = 20;

interface ExperimentProps {
  readonly document: SweepScenario;
  readonly initialUrl: SweepUrl;
}

function Experiment({ document, initialUrl }: ExperimentProps): ReactNode {
  const [urlParams, setUrlParams] = useState(initialUrl);
  /** The previous optimization constraint and cost, used to prefill the form. */
  const [query, setQuery] = useState<OptimizeQuery>({});
  useEffect(() => replaceUrl(sweepHash(urlParams), historyEntryState()), [urlParams]);
  const { seeds: _, sensitivity, constraint, cost, ...rest } = urlParams;
  const plan = constraint === undefined ? undefined : parseSweepPlan(urlParams.vary, 1);
  if (plan !== undefined)
    return (
      <div className="sweep-page">
        <OptimizeView
          {...{ document, urlParams }}
          vary={plan}
          onChange={() => {
            setQuery({
              ...(constraint === undefined ? {} : { constraint }),
              ...(cost === undefined ? {} : { cost }),
            });
            setUrlParams(rest);
          }}
        />
      </div>
    );
  return (
    <div className="sweep-page">
      {sensitivity === true ? (
        <SensitivityView {...{ document, urlParams }} onVary={(vary) => setUrlParams({ ...rest, vary })} />
      ) : (
        <SweepView {...{ document, urlParams, query, setUrlParams }} />
      )}
    </div>
  );
}

type OptimizeQuery = Pick<SweepUrl, "constraint" | "cost">;

interface SweepProps {
  readonly query: OptimizeQuery;
  readonly document: SweepScenario;
  readonly urlParams: SweepUrl;
  readonly setUrlParams: Dispatch<SetStateAction<SweepUrl>>;
}

function SweepView({ document, urlParams, query, setUrlParams }: SweepProps): ReactNode {
  const [draft, setDraft] = useState<Draft>(() => initialDraft(document, urlParams));
  const { vary, seeds, metrics, sample } = urlParams;
  const { variations, isPending, accept } = useVariations(document.from.source, vary, seeds ?? 1, sample);
  const plan = useMemo(() => {
    if (variations === undefined || seeds === undefined) return undefined;
    return { vary: variations, seeds, ...(metrics === undefined ? {} : { metrics }) };
  }, [variations, seeds, metrics]);
  const [isEditing, setEditing] = useState(
    plan === undefined && (sample === undefined || seeds === undefined),
  );
  const sweep = useSweep(document, plan);
  const begin = (patch: Partial<SweepUrl>): void => {
    const { cell: _, sample: __, ...rest } = urlParams;
    const extraMetrics = metricsOf(draft);
    setUrlParams({
      ...rest,
      vary: draft.vary,
      metrics: extraMetrics,
      ...(draft.sample === undefined ? {} : { sample: draft.sample }),
      ...(extraMetrics.length === 0 ? {} : { show: extraMetrics[0]! }),
      ...patch,
    });
    setEditing(false);
  };
  const updateView = useCallback(
    (patch: Partial<SweepUrl>) => setUrlParams((before) => ({ ...before, ...patch })),
    [setUrlParams],
  );
  const openDocument = (): void => void document.from.hashOf([]).then(goTo);
  return (
    <>
      <aside aria-label={isEditing ? "What to run" : "What was run"}>
        <h2>
          <button type="button" className="textual" onClick={openDocument}>
            {document.title}
          </button>
        </h2>
        {isPending && !isEditing ? (
          <p className="quiet">Reading the combinations…</p>
        ) : isEditing || sweep === undefined || sweep.phase === "refused" ? (
          <SweepForm
            {...{ document, draft, query }}
            onChange={setDraft}
            onRun={(planned) => {
              accept(draft.vary, draft.sample, planned);
              begin({ seeds: draft.seeds });
            }}
            onSensitivityAnalysis={() => begin({ sensitivity: true })}
            onOptimize={begin}
            onLeave={sweep?.runs === undefined ? undefined : () => setEditing(false)}
          />
        ) : (
          <SweepDetails
            {...{ document, urlParams, sweep }}
            onChange={() => {
              sweep.pause();
              setEditing(true);
            }}
          />
        )}
      </aside>
      <main>
        {plan === undefined || sweep?.runs === undefined || sweep.prepared === undefined ? (
          <p className="sweep-empty">
            Every combination of values is run with every seed. You can open each run behind a result at the
            relevant time.
          </p>
        ) : (
          <Results
            {...{ document, urlParams }}
            vary={plan.vary}
            runs={sweep.runs}
            prepared={sweep.prepared}
            isIdle={sweep.phase !== "running"}
            onViewChange={updateView}
          />
        )}
      </main>
    </>
  );
}

/** Initializes the form from the URL, or from the scenario's first parameter if the URL varies none. */
function initialDraft({ params }: SweepScenario, urlParams: SweepUrl): Draft {
  const { vary, seeds = DEFAULT_SEEDS, metrics = [], sample } = urlParams;
  const rest = { seeds, metrics: metrics.join(", "), ...(sample === undefined ? {} : { sample }) };
  const [param] = params;
  if (vary.length > 0 || param === undefined) return { vary: vary.map(withValues), ...rest };
  return { vary: [[param.name, initialParamValues(param)]], ...rest };

  /** Fills in default values, since a link from a slider specifies only the parameter name. */
  function withValues([name, text]: Draft["vary"][number]): Draft["vary"][number] {
    const declared = params.find((one) => one.name === name);
    return [name, text === "" && declared !== undefined ? initialParamValues(declared) : text];
  }
}
