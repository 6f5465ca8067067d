import type { ReactNode } from "react";
import { runHash } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { TEMPLATES, type Template } from "../../views/build/templates.ts";
import { OpenFile } from "../../views/file-import/open-file.tsx";
import { ScenarioChooser, ScenarioOptions } from "../../views/scenario-list/scenario-options.tsx";
import { SiteCard, SitePage, SiteSection } from "../../views/site/site-page.tsx";

/** Offers starting points for the user's own scenario. */
export function BuildPage(): ReactNode {
  return (
    <SitePage
      place="build"
      title="Build"
      lead="Start from a template, add components, and inject faults. Your edits are saved in this browser."
    >
      <SiteSection title="Architectures" description="Services, caches and queues under load">
        <Templates kind="architecture" />
      </SiteSection>
      <SiteSection title="Clusters" description="Replicas that run a protocol">
        <Templates kind="cluster" />
      </SiteSection>
      <SiteSection title="Other starting points">
        <ul className="site-cards">
          <SiteCard title="A lesson's scenario" description="Edit a copy of any built-in system.">
            <ScenarioChooser
              tool="Edit"
              prompt="Choose a scenario"
              onChoose={(name) => goTo(runHash({ name, workspace: "edit" }))}
            >
              <ScenarioOptions />
            </ScenarioChooser>
          </SiteCard>
          <SiteCard title="A file" description="Open a scenario or a saved run, or drop it on any page.">
            <OpenFile className="outline" />
          </SiteCard>
          <SiteCard
            title="Your traces"
            description="Infer a scenario from a running system."
            href="#/import"
          />
          <SiteCard
            title="Your own outage"
            description="Choose products and a symptom."
            href="#/outages/new"
          />
          <SiteCard title="My work" description="Continue with a draft or a saved run." href="#/work" />
          <SiteCard
            title="Tutorial"
            description="Write a scenario, cause a retry storm and fix it, in ten minutes."
            href="#/docs/tutorial"
          />
        </ul>
      </SiteSection>
    </SitePage>
  );
}

function Templates({ kind }: Pick<Template, "kind">): ReactNode {
  return (
    <ul className={kind === "architecture" ? "site-cards one-row" : "site-cards"}>
      {TEMPLATES.filter((template) => template.kind === kind).map(({ name, title, summary }) => (
        <SiteCard key={name} title={title} description={summary} href={`#/new/${name}`} />
      ))}
    </ul>
  );
}
