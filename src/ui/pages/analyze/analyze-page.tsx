import type { ReactNode } from "react";
import { CONSISTENCY_TOOLS, EXPERIMENT_TOOLS, STUDY_TOOLS, type Tool } from "../../shared/catalog/tools.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { ACCEPTED_FORMATS } from "../../views/file-import/recognize-file.ts";
import { shownEntries } from "../../views/scenario-list/entries.ts";
import { ScenarioChooser, ScenarioOptions } from "../../views/scenario-list/scenario-options.tsx";
import { SiteCard, SitePage, SiteSection } from "../../views/site/site-page.tsx";

/** Lists the tools that analyze a scenario or a recorded history. */
export function AnalyzePage(): ReactNode {
  return (
    <SitePage
      place="analyze"
      title="Analyze"
      lead="Each tool opens with an example. To analyze your own system, open it and choose Experiments."
    >
      <section className="drop-zone actions" aria-label="Open a file">
        <div>
          <b>Drop a file here. It stays in this browser.</b>
          <p className="second">You can open {ACCEPTED_FORMATS}.</p>
        </div>
        <OpenFile className="primary" />
      </section>
      <Tools title="Experiments" tools={EXPERIMENT_TOOLS} />
      <Tools title="Trade-off studies" tools={STUDY_TOOLS} />
      <Tools title="Consistency" tools={CONSISTENCY_TOOLS} />
    </SitePage>
  );
}

function Tools({ title, tools }: { readonly title: string; readonly tools: readonly Tool[] }): ReactNode {
  return (
    <SiteSection title={title}>
      <ul className="site-cards one-row">
        {tools.map(({ title: name, description, example, scenarios }) => (
          <SiteCard key={name} title={name} description={description} href={example}>
            {scenarios !== undefined && (
              <ScenarioChooser
                tool={name}
                prompt="Choose a scenario"
                onChoose={(scenario) => goTo(scenarios.hashOf(scenario))}
              >
                <ScenarioOptions
                  entries={shownEntries.filter(
                    ({ experiments }) => experiments?.includes(scenarios.experiment) === true,
                  )}
                />
              </ScenarioChooser>
            )}
          </SiteCard>
        ))}
      </ul>
    </SiteSection>
  );
}
