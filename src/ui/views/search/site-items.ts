import { concepts } from "virtual:concepts";
import { docs } from "virtual:docs";
import { courses } from "virtual:gallery-details";
import { outages } from "virtual:outages";
import { CONSISTENCY_TOOLS, EXPERIMENT_TOOLS, STUDY_TOOLS } from "../../shared/catalog/tools.ts";
import { slugOf } from "../../shared/format/slug.ts";
import { docHash, runHash } from "../../shared/navigation/route.ts";
import { goTo } from "../../shared/navigation/url.ts";
import { allTerms } from "../glossary/study-terms.ts";
import { describeTopic, groupByTopic, knownBad, shownEntries } from "../scenario-list/entries.ts";
import type { SearchItem } from "./search-store.ts";

const PAGES: readonly (readonly [title: string, hash: string, keywords: string])[] = [
  ["Learn", "#/learn", "gallery, concepts, patterns, catalog"],
  ["Outages", "#/outages", "incidents, postmortems, replay"],
  ["Build", "#/build", "new system, templates, editor, architecture"],
  ["Analyze", "#/analyze", "tools, open a file, import, upload"],
  ["Teach", "#/teach", "teacher, classroom"],
  ["All courses", "#/courses", "all lessons, scenarios, examples"],
  ["Exercises", "#/exercises", "find the bug, homework, practice"],
  ["Glossary", "#/glossary", "terms, definitions"],
  ["Create a course", "#/course", "lecture, syllabus, playlist"],
  ["Class link", "#/teach", "share with students, assignment"],
  ["Present a lesson", "#/teach", "projector, presentation, slides"],
  ["Write a lesson", "#/teach", "author, question"],
  ["Handout", "#/handout/start-here", "print, worksheet, PDF"],
  ["Exam sheet", "#/exam", "exam, quiz, questions, answer key, print"],
  ["Collect answers", "#/class", "class answers, submissions, grading, poll"],
  ["Your answers", "#/answers", "submit, predictions"],
  ["Describe your own outage", "#/outages/new", "incident, init, products, presets, import a timeline"],
  [
    "Import traces",
    "#/import",
    "OpenTelemetry, OTLP, Jaeger, Zipkin, Tempo, Kubernetes, Istio, digital twin",
  ],
  ["My work", "#/work", "drafts, saved runs, storage"],
  ["Write a decision record", docHash("studies"), "ADR, MADR, ATAM, architecture decision, trade-off study"],
  ["Documentation", "#/docs", "help, manual, reference, docs"],
];

/** Returns every destination of the site. The order is that of the results for an empty query. */
export function siteItems(): SearchItem[] {
  return [
    ...[...EXPERIMENT_TOOLS, ...STUDY_TOOLS, ...CONSISTENCY_TOOLS].map(
      ({ title, example, keywords, description }) =>
        linkItem("tool", title, example, { keywords, summary: description }),
    ),
    ...PAGES.map(([title, hash, keywords]) =>
      linkItem("page", title, hash, { keywords: keywords.split(", ") }),
    ),
    ...concepts.map(({ name, title, area, synonyms, summary }) =>
      linkItem("concept", title, `#/learn/${name}`, { detail: area, keywords: synonyms, summary }),
    ),
    ...courses.map(({ name, title, description = "" }) =>
      linkItem("course", title, `#/courses/${name}`, { summary: description }),
    ),
    ...groupByTopic(shownEntries).flatMap(([topic, entries]) =>
      entries.map(({ name, title = name, keywords = [], program = "", summary = "" }) =>
        linkItem("lesson", title, `#/lesson/${name}`, {
          detail: describeTopic(topic).title,
          keywords: [name, ...keywords, program],
          summary,
        }),
      ),
    ),
    ...outages.map(({ name, title, products, keywords, summary }) =>
      linkItem("outage", title, `#/outages/${name}`, {
        detail: products.join(", "),
        keywords: [...products, ...keywords],
        summary,
      }),
    ),
    ...allTerms.map(({ names: [name, ...keywords] }) =>
      linkItem("term", name, `#/glossary/${slugOf(name)}`, { keywords }),
    ),
    ...knownBad.map(({ name, title = name, keywords = [] }) =>
      linkItem("known bug", title, runHash({ name }), { keywords }),
    ),
    ...docs
      .filter(({ name }) => name !== "README")
      .flatMap(({ name, title, sections }) => [
        linkItem("guide", title, docHash(name), { detail: "Documentation" }),
        // The headings of the decision log are sentences, which would match almost any query.
        ...(name === "decisions" ? [] : sections).map((section) =>
          linkItem("docs", section, docHash(name, slugOf(section)), { detail: title }),
        ),
      ]),
  ];
}

function linkItem(
  kind: string,
  title: string,
  hash: string,
  texts: Pick<SearchItem, "detail" | "keywords" | "summary">,
): SearchItem {
  return { id: `${hash} ${title}`, kind, title, ...texts, run: () => goTo(hash) };
}
