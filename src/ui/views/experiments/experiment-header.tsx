import { useEffect, type ReactNode } from "react";
import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { copyText } from "../../shared/browser/copy-text.ts";
import { findScenario, scenarioName } from "../../shared/catalog/scenarios.ts";
import { withWorkspaceTab } from "../../shared/navigation/route.ts";
import { goTo, linkTo } from "../../shared/navigation/url.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { SiteHeader } from "../site/site-header.tsx";
import { WorkspaceBar, type BarTab } from "../workspace/workspace-bar.tsx";
import { experimentHash, recall, remember, type ExperimentKind } from "./experiment-memory.ts";
import type { SweepScenario } from "./use-sweep-scenario.ts";
import "./experiment-header.css";

const EXPERIMENTS: readonly (readonly [ExperimentKind, string, ((scenario: SweepScenario) => boolean)?])[] = [
  ["sweep", "Sweep"],
  ["sensitivity", "Sensitivity analysis"],
  ["optimize", "Optimization"],
  ["threshold", "Recovery threshold", ({ hasThreshold }) => hasThreshold],
  ["rare-event", "Rare events", ({ gauges }) => gauges.ok],
  ["fuzz", "Fuzz", ({ isFuzzable }) => isFuzzable],
  ["model-check", "Model checking", ({ modelBounds }) => modelBounds.ok],
];

interface Props {
  readonly kind: ExperimentKind;
  readonly urlParams: ScenarioRef;
  /** The URL fragment that restores the page's current state. */
  readonly hash: string;
  /** The result of `useSweepScenario`. */
  readonly document: SweepScenario | string | undefined;
}

/** The top of every experiment page: the site header, the workspace bar, and the experiments that apply. */
export function ExperimentHeader({ kind, urlParams, hash, document }: Props): ReactNode {
  const scenario = typeof document === "string" ? undefined : document;
  const { of, seed, set } = urlParams;
  const ref = { of, ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
  const isLoaded = scenario !== undefined;
  useEffect(() => {
    if (isLoaded) remember(urlParams, { lastKind: kind, hashes: { [kind]: hash } });
  }, [isLoaded, urlParams, kind, hash]);
  const entry = findScenario(scenarioName(scenario?.from.source.file ?? "") ?? of);
  const tabs: BarTab[] = ["run", "edit", "compare", "experiments"];
  const openTab = async (tab: BarTab): Promise<void> => {
    if (tab === "experiments" || scenario === undefined) return;
    goTo(withWorkspaceTab(recall(ref).runHash ?? (await scenario.from.hashOf([])), tab));
  };
  return (
    <>
      <SiteHeader place="analyze" />
      <WorkspaceBar
        title={scenario?.title ?? entry?.title ?? (document === undefined ? "Opening…" : "Not opened")}
        isInGallery={scenario && entry !== undefined}
        tabs={scenario === undefined ? [] : entry === undefined ? tabs : ["lesson", ...tabs]}
        current="experiments"
        onSelect={(tab) => void openTab(tab)}
      >
        <button type="button" className="outline" onClick={() => void copyLink()}>
          Share
        </button>
      </WorkspaceBar>
      <nav className="experiment-kinds" aria-label="Experiments">
        <div className="segments">
          {EXPERIMENTS.filter(
            ([id, , applies]) => id === kind || (scenario && (applies?.(scenario) ?? true)),
          ).map(([id, title]) => (
            <a
              key={id}
              className="button"
              href={id === kind ? hash : experimentHash(ref, id)}
              aria-current={id === kind ? "page" : undefined}
            >
              {title}
            </a>
          ))}
        </div>
      </nav>
    </>
  );
}

async function copyLink(): Promise<void> {
  if (await copyText(linkTo(location.hash), "the link"))
    notify({ subject: "link", text: "Copied the link to this experiment." });
}
