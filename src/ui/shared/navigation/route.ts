import { migrateRoute } from "../../../scenario/migrate/v1-web-app.ts";

/** A route, parsed from the URL fragment. */
export type Route =
  | { readonly page: (typeof INDEX_PAGES)[number] }
  | { readonly page: "courses"; readonly name: string }
  | { readonly page: "concept"; readonly name: string }
  | { readonly page: "outages"; readonly query: string }
  | { readonly page: "outage"; readonly name: string }
  | { readonly page: "glossary"; readonly selected: string }
  | { readonly page: "docs"; readonly name: string; readonly anchor: string }
  | { readonly page: "redirect"; readonly hash: string }
  | { readonly page: "study"; readonly of: string; readonly query: string }
  | ({ readonly page: "find" } & FindUrlParams)
  | { readonly page: "threshold"; readonly of: string; readonly query: string }
  | { readonly page: "fuzz"; readonly of: string; readonly query: string }
  | { readonly page: "rare-event"; readonly of: string; readonly query: string }
  | { readonly page: "scaled-run"; readonly of: string; readonly query: string }
  | { readonly page: "model-check"; readonly of: string; readonly query: string }
  | { readonly page: "sweep"; readonly of: string; readonly query: string }
  | ({ readonly page: "run"; readonly isFirst: boolean } & RunUrlParams)
  | { readonly page: "file" }
  | { readonly page: "answers" }
  | { readonly page: "import" }
  | { readonly page: "describe"; readonly query: string }
  | { readonly page: "exam"; readonly sheet?: string; readonly questions?: string }
  | { readonly page: "quiz"; readonly course: string; readonly group: string | undefined }
  | { readonly page: "handout"; readonly of: string }
  | { readonly page: "class"; readonly added: string }
  | { readonly page: "course"; readonly packed: string; readonly isEditing?: boolean }
  | { readonly page: "history"; readonly packed: string }
  | { readonly page: "new"; readonly template: string }
  | { readonly page: "link"; readonly packed: string; readonly workspace?: string; readonly report?: string }
  | { readonly page: "saved"; readonly id: string; readonly workspace?: string }
  | { readonly page: "exercise"; readonly id: string }
  | { readonly page: "unknown"; readonly path: string };

const INDEX_PAGES = ["learn", "build", "analyze", "teach", "work", "exercises"] as const;

const EXPERIMENT_PAGES = [
  "sweep",
  "study",
  "threshold",
  "scaled-run",
  "fuzz",
  "rare-event",
  "model-check",
] as const;

/** Old paths, and paths that lack their scenario, each with the page that offers the choice. */
const REDIRECTS: ReadonlyMap<string, string> = new Map([
  ["gallery", "learn"],
  ["matrix", "study/studies/stores"],
  ["lesson", "courses"],
  ["new", "build"],
  ...EXPERIMENT_PAGES.map((page) => [page, "analyze"] as const),
  ["handout", "teach"],
  ["saved", "work"],
  ["exercise", "exercises"],
  ["help", "docs"],
]);

const RUN_PAGES = ["run", "file", "new", "link", "saved", "exercise"] as const;

export type RunRoute = Extract<Route, { page: (typeof RUN_PAGES)[number] }>;

export function isRunRoute(route: Route): route is RunRoute {
  return RUN_PAGES.some((page) => page === route.page);
}

export type Settings = readonly (readonly [path: string, value: string])[];

/** The parameters of a human-readable URL: a gallery scenario and a position in its run. */
export interface RunUrlParams {
  readonly name: string;
  readonly seed?: string;
  readonly set?: Settings;
  /** A time such as `2.173s`. `event` disambiguates simultaneous events. */
  readonly at?: string;
  readonly event?: string;
  /** The furthest time that playback has reached. Set only if the user has rewound to an earlier time. */
  readonly seen?: string;
  /** The selection, such as `n4`, `link.n1.n2`, `event.812`, or `operation.5`. */
  readonly select?: string;
  /** The workspace tab, such as `edit`. The Lesson tab has its own path, `#/lesson/NAME`. */
  readonly workspace?: string;
  /** The view in the Run tab, such as `events`. */
  readonly tab?: string;
  /** The inspector's tab, such as `settings`. */
  readonly inspector?: string;
  /** `yaml` selects the text editor in the Edit tab. */
  readonly editor?: string;
  /**
   * Opens the map of consistency models with this model selected, such as `linearizable`. An empty string selects the
   * weakest model that the run violates or, if there is none, the strongest model that holds.
   */
  readonly models?: string;
  /** The format that the Report tab shows, and its options, such as `capacity;growth=10%/month`. */
  readonly report?: string;
  /** The step of the lesson, such as `watch`. */
  readonly step?: string;
  /** The course that the user is following, such as `start-here`. */
  readonly course?: string | undefined;
  /** UI sections that a teacher has hidden from a class, such as `changes details`. */
  readonly hide?: string | undefined;
  /** The class code for submitted answers. */
  readonly class?: string | undefined;
  /** The engine's version. */
  readonly v?: string;
}

const QUERY_KEYS = [
  "seed",
  "at",
  "event",
  "seen",
  "select",
  "workspace",
  "tab",
  "inspector",
  "editor",
  "models",
  "report",
  "step",
  "course",
  "hide",
  "class",
  "v",
] as const;

/**
 * Parses a URL fragment such as
 * `#/run/consensus/split-vote?seed=42&set=loss=0.1&at=2.1s`. An empty path opens `defaultScenario`.
 */
export function parseRoute(hash: string, defaultScenario: string): Route {
  const text = migrateRoute(hash.replace(/^#\/?/, ""));
  const queryStart = text.indexOf("?");
  const path = queryStart < 0 ? text : text.slice(0, queryStart);
  const query = queryStart < 0 ? "" : text.slice(queryStart + 1);
  if (path === "")
    return {
      page: "run",
      isFirst: query === "",
      workspace: "lesson",
      ...parseRunUrlParams(defaultScenario, query),
    };
  if (path === "outages/new") return { page: "describe", query };
  const siteRoute = parseSiteRoute(path, query);
  if (siteRoute !== undefined) return siteRoute;
  if (path === "find" || path === "exam")
    return { ...Object.fromEntries(new URLSearchParams(query)), page: path };
  if (path === "file" || path === "answers" || path === "import") return { page: path };
  if (path.startsWith("new/")) return { page: "new", template: path.slice(4) };
  if (path.startsWith("quiz/"))
    return {
      page: "quiz",
      course: path.slice(5),
      group: new URLSearchParams(query).get("class") ?? undefined,
    };
  if (path.startsWith("handout/")) return { page: "handout", of: path.slice(8) };
  const experiment = EXPERIMENT_PAGES.find((page) => path.startsWith(`${page}/`));
  if (experiment !== undefined) return { page: experiment, of: path.slice(experiment.length + 1), query };
  const [, kind, rest = ""] = /^(run|lesson|x|saved|class|course|exercise|history)\/?(.*)$/.exec(path) ?? [];
  const workspace = kind === "lesson" ? kind : new URLSearchParams(query).get("workspace");
  const tab = workspace === null ? {} : { workspace };
  const report = new URLSearchParams(query).get("report");
  if (kind === "x") return { page: "link", packed: rest, ...tab, ...(report !== null && { report }) };
  if (kind === "class") return { page: kind, added: rest };
  if (kind === "course" && query === "edit") return { page: kind, packed: rest, isEditing: true };
  if (kind === "course" || kind === "history") return { page: kind, packed: rest };
  if ((kind === "saved" || kind === "exercise") && rest !== "") return { page: kind, id: rest, ...tab };
  return (kind === "run" || kind === "lesson") && /^[\w-]+(?:\/[\w-]+)*$/.test(rest)
    ? { page: "run", isFirst: false, ...parseRunUrlParams(rest, query), ...tab }
    : { page: "unknown", path };
}

/** Parses the path of a page that lists or explains things. Returns undefined for any other path. */
function parseSiteRoute(path: string, query: string): Route | undefined {
  const [first = "", name = "", anchor = ""] = path.split("/");
  if (first === "courses") return { page: first, name };
  if (first === "learn" && name !== "") return { page: "concept", name };
  if (first === "outages") return name === "" ? { page: first, query } : { page: "outage", name };
  if (first === "glossary") return { page: first, selected: name };
  if (first === "docs") return { page: first, name: name === "" ? "README" : name, anchor };
  if (name !== "") return undefined;
  const page = INDEX_PAGES.find((one) => one === first);
  if (page !== undefined) return { page };
  const target = REDIRECTS.get(first);
  return target === undefined ? undefined : { page: "redirect", hash: `#/${target}` };
}

/** Returns the URL fragment of the page `docs/NAME.md`, or of one of its headings. */
export const docHash = (name: string, anchor = ""): string =>
  `#/docs/${name}${anchor === "" ? "" : `/${anchor}`}`;

export function runHash({
  name,
  set = [],
  ...words
}: { readonly [Key in keyof RunUrlParams]: RunUrlParams[Key] | undefined }): string {
  const query = new URLSearchParams();
  if (words.seed !== undefined) query.set("seed", words.seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  for (const key of QUERY_KEYS) {
    const value = words[key];
    if (value !== undefined && key !== "seed") query.set(key, value);
  }
  const isLesson = words.workspace === "lesson";
  if (isLesson) query.delete("workspace");
  const text = query.toString();
  return `#/${isLesson ? "lesson" : "run"}/${name}${text === "" ? "" : `?${text}`}`;
}

/**
 * Parameters of the page that searches for a history that satisfies one consistency model (`holds`) and violates
 * another (`broken`). Invalid names fall back to the defaults.
 */
export interface FindUrlParams {
  readonly family?: string;
  readonly holds?: string;
  readonly broken?: string;
  /**
   * The values of `family`, `holds`, and `broken`, encoded as base64 so that students cannot read the answer from the
   * URL.
   */
  readonly question?: string;
}

export const findHash = (params: Required<Omit<FindUrlParams, "question">>): string =>
  `#/find?${new URLSearchParams({ ...params }).toString()}`;

/** Returns the URL fragment of an exam question. The answer is obfuscated, not encrypted. */
export const questionHash = (params: Required<Omit<FindUrlParams, "question">>): string =>
  `#/find?question=${btoa(`${params.family} ${params.holds} ${params.broken}`).replace(/=+$/, "")}`;

/**
 * Decodes the base64 `question` parameter of an exam URL. The question is about a history that satisfies one
 * consistency model (`holds`) and violates another (`broken`). `family` says whether the models are for transactions or
 * for single operations.
 *
 * If `question` is absent or is not valid base64, returns the URL's own `family`, `holds`, and `broken` parameters.
 */
export function decodeExamQuestion({ question, ...params }: FindUrlParams): FindUrlParams {
  if (question === undefined || !/^[A-Za-z0-9+/]+$/.test(question) || question.length % 4 === 1)
    return params;
  const [family = "", holds = "", broken = ""] = atob(question).split(" ");
  return { family, holds, broken };
}

/** Returns the URL fragment of a run, changed to open the given workspace tab. */
export function withWorkspaceTab(hash: string, workspace: string): string {
  const route = parseRoute(hash, "");
  return route.page === "run"
    ? runHash({ ...route, workspace })
    : `${hash.split("?", 1)[0]!}?workspace=${workspace}`;
}

export const storedRunHash = (id: string): string => `#/saved/${id}`;

export function parseRunUrlParams(name: string, query: string): RunUrlParams {
  const fields = new URLSearchParams(query);
  const set = fields.getAll("set").flatMap((text): [string, string][] => {
    const at = text.indexOf("=");
    return at > 0 ? [[text.slice(0, at), text.slice(at + 1)]] : [];
  });
  const params = QUERY_KEYS.flatMap((key) => {
    const value = fields.get(key);
    return value === null ? [] : [[key, value] as const];
  });
  return { name, ...(set.length > 0 ? { set } : {}), ...Object.fromEntries(params) };
}
