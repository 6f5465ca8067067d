/** The parts that all reports share: Markdown text, links to runs, and figures with their replay commands. */
import { pluralize, shellQuote } from "../base/index.ts";
import type { SweepSet, SweepSource } from "../experiments/index.ts";
import { ENGINE, formatSettingFlags, type Param } from "../scenario/index.ts";
import { LINK_VERSION, pack, type RunChart } from "../session/index.ts";
import type { Diagram } from "./diagrams/diagram.ts";
import { drawChart } from "./draw-chart.ts";

/** The scenario that a report is about, and how its readers find it. */
export interface ReportSubject {
  readonly source: SweepSource;
  /** The argument of `lightcone run` in replay commands. */
  readonly argument: string;
  /** The name of a built-in scenario whose text is that of `source`. Links to any other scenario contain its text. */
  readonly galleryName?: string | undefined;
  /** The URL of the web app, without a fragment. */
  readonly baseUrl: string;
  /** The report's file name without its extension. The figures are named after it. */
  readonly stem: string;
}

export interface Report {
  /** Plain text. */
  readonly title: string;
  readonly markdown: string;
  /** The files that the Markdown expects in its own folder. `path` is how it refers to one. */
  readonly figures: readonly { readonly name: string; readonly path: string; readonly svg: string }[];
  /** The Mermaid blocks of the Markdown, each with its picture. */
  readonly diagrams: readonly Diagram[];
  /** Whether a limit stopped a run, so that some conclusions are missing. */
  readonly isIncomplete: boolean;
}

/** A run of the report's scenario, and the time at which a link opens it. */
export interface RunRef {
  /** Overrides in addition to those of the subject. */
  readonly set: SweepSet;
  readonly seed: string;
  readonly atUs: number;
}

/** A number with its unit. Digits in names, such as `n1` and `faults[0]`, do not match. */
const NUMBER = /((?<![\w[]|[^.]\.)\d+(?:,\d{3})*(?:\.\d+)?(?:%|\/s\b| ?(?:[µum]?s|min|h)\b)?(?!\w))/;

/** A link as `ReportDocument.link` writes it, with its text and its label. */
const LINK = /\[((?:\\.|[^[\]\\])*)\]\[(run-\d+)\]/g;
/** The total length of a report's URLs, unless the first is longer. Each can contain the whole scenario. */
const MAX_URLS_LENGTH = 500_000;

/** Collects the links and figures of a report. Its methods take plain text, and return Markdown. */
export class ReportDocument {
  readonly #subject: ReportSubject;
  readonly #params: readonly Param[];
  /** The settings that precede those of each run. */
  #set: SweepSet = [];
  #parts = {
    links: new Map<string, { readonly label: string; readonly run: RunRef }>(),
    figures: [] as Report["figures"][number][],
    diagrams: [] as Diagram[],
    isIncomplete: false,
  };

  /** @param params - The parameters of the scenario, by whose names settings can override each other. */
  constructor(subject: ReportSubject, params: readonly Param[]) {
    this.#params = params;
    this.#subject = subject;
  }

  /** Returns a view of the same document that adds settings to every run that it links to or replays. */
  withSettings(set: SweepSet): ReportDocument {
    const view = new ReportDocument(this.#subject, this.#params);
    view.#set = [...this.#set, ...set];
    view.#parts = this.#parts;
    return view;
  }

  /** Links a text to a run. The URL goes at the end of the document, which keeps the text easy to edit. */
  link(text: string, ref: RunRef): string {
    const run = { ...ref, set: [...this.#set, ...ref.set] };
    const key = JSON.stringify([run.set, run.seed, run.atUs]);
    if (!this.#parts.links.has(key))
      this.#parts.links.set(key, { label: `run-${this.#parts.links.size + 1}`, run });
    return `[${escape(text)}][${this.#parts.links.get(key)!.label}]`;
  }

  /** Links every number in a text to a run. */
  cite(text: string, run: RunRef): string {
    return text
      .split(NUMBER)
      .map((part, index) => (index % 2 === 0 ? escape(part) : this.link(part, run)))
      .join("");
  }

  /** Returns the blocks of a run's chart: its image, its caption and the command that replays the run. */
  figure(chart: RunChart, caption: string, run: RunRef): string[] {
    const image = this.#image(drawChart(chart), chart.title);
    return [
      image,
      `${this.link(`Figure ${this.#figureCount}`, run)}: ${this.cite(`${chart.title}, ${caption}`, run)}. To replay:`,
      this.#command(run),
    ];
  }

  /**
   * Returns the blocks of any other figure: its image and its caption.
   *
   * @param svg - A complete SVG document.
   * @param title - The alternative text of the image.
   * @param caption - Markdown, so that it can link to runs. Default: the title.
   */
  svgFigure(svg: string, title: string, caption = `${escape(title)}.`): string[] {
    return [this.#image(svg, title), `Figure ${this.#figureCount}: ${caption}`];
  }

  /** Returns the blocks of a diagram: its Mermaid source, and its caption, which is Markdown. */
  diagram(diagram: Diagram, caption: string): string[] {
    this.#parts.diagrams.push(diagram);
    return [codeBlock("mermaid", diagram.mermaid), `Figure ${this.#figureCount}: ${caption}`];
  }

  get #figureCount(): number {
    return this.#parts.figures.length + this.#parts.diagrams.length;
  }

  /** Records that a limit stopped a run, so that some conclusions are missing. The CLI then exits with code 2. */
  markIncomplete(): void {
    this.#parts.isIncomplete = true;
  }

  #image(svg: string, title: string): string {
    const name = `${this.#subject.stem}.figure-${this.#figureCount + 1}.svg`;
    const path = encodeURIComponent(name).replaceAll("(", "%28").replaceAll(")", "%29");
    this.#parts.figures.push({ name, path, svg });
    return `![${escape(title)}](${path})`;
  }

  /** Returns a code block with the command that replays a run. */
  #command({ set, seed }: RunRef): string {
    const { argument, source } = this.#subject;
    const flags = formatSettingFlags({ set: [...source.set, ...this.#set, ...set], params: this.#params });
    const line = `npx lightcone run ${shellQuote(argument)} --seed ${shellQuote(seed)}${flags}`;
    return codeBlock("sh", line);
  }

  /** Joins the blocks, and appends the URLs of their links. Links that exceed the budget become plain text. */
  async finish(title: string, blocks: readonly string[]): Promise<Report> {
    // The first link to each run takes precedence over links to other times in it.
    const byRun = Map.groupBy(this.#parts.links.values(), ({ run }) => JSON.stringify([run.set, run.seed]));
    const firsts = Array.from(byRun.values(), ([first]) => first!);
    const urls = new Map<string, string>();
    let length = 0;
    for (const { label, run } of new Set([...firsts, ...this.#parts.links.values()])) {
      const url = await this.#urlOf(run);
      length += url.length;
      if (length > MAX_URLS_LENGTH && urls.size > 0) break;
      urls.set(label, url);
    }
    const omitted = this.#parts.links.size - urls.size;
    const notice = `The report omits ${pluralize(omitted, "link")} to other runs or times, because each would repeat the scenario's text.`;
    const body = [`# ${escape(title)}`, ...blocks, ...(omitted === 0 ? [] : [notice])]
      .join("\n\n")
      .replaceAll(LINK, (link, text: string, label: string) => (urls.has(label) ? link : text));
    const definitions = Array.from(this.#parts.links.values()).flatMap(({ label }) =>
      urls.has(label) ? `[${label}]: <${urls.get(label)!}>` : [],
    );
    return {
      title,
      markdown: `${body}\n\n${definitions.join("\n")}\n`,
      figures: this.#parts.figures,
      diagrams: this.#parts.diagrams,
      isIncomplete: this.#parts.isIncomplete,
    };
  }

  async #urlOf({ seed, atUs, ...ref }: RunRef): Promise<string> {
    const { source, galleryName, baseUrl } = this.#subject;
    const set = [...source.set, ...ref.set];
    if (galleryName !== undefined) {
      const query = [["seed", seed], ...set.map((one) => ["set", one.join("=")]), ["at", `${atUs / 1e6}s`]];
      return `${baseUrl}#/run/${galleryName}?${new URLSearchParams(query).toString()}`;
    }
    // A link is shared with others, so it does not reveal the user's folders.
    const file = source.file.replace(/^.*[\\/]/, "");
    const { text } = source;
    const run = {
      lightcone: "run",
      version: 1,
      engine: ENGINE,
      file,
      text,
      seed,
      set,
      branches: [],
      shown: 0,
    };
    return `${baseUrl}#/x/${await pack(JSON.stringify({ link: LINK_VERSION, run, position: { timeUs: atUs } }))}`;
  }
}

/** Converts text to Markdown on one line, so that a scenario cannot add markup to a report. */
export function escape(text: string): string {
  return text.replaceAll(/\s+/g, " ").replaceAll(/[\\`*_[\]<|~]|&(?=#?\w+;)|!$/g, "\\$&");
}

/** Formats text as inline code that is also valid in a table. */
export function code(text: string): string {
  const line = text.replaceAll(/\s+/g, " ").trim();
  // A table needs an escaped `|`, whose backslash would be visible in code elsewhere.
  return line === "" || /[`|\\]|\]\[/.test(line) ? escape(line) : `\`${line}\``;
}

/** Like `escape`, but keeps the inline code of a message, and cannot start a heading, list or quote. */
export function prose(text: string): string {
  return text
    .split(/`([^`]+)`(?!`)/)
    .map((part, index) => (index % 2 === 0 ? escape(part) : code(part)))
    .join("")
    .trim()
    .replace(/^[#>+-]/, "\\$&")
    .replace(/^(\d+)([.)] )/, "$1\\$2");
}

/** Returns a remark to append to a phrase: in parentheses, unless it has its own. */
export function aside(text: string): string {
  return text.includes("(") ? `; ${text}` : ` (${text})`;
}

/** Marks a place that a person must fill in. */
export function blank(question: string): string {
  return `**TODO:** _${question}_`;
}

export function list(items: readonly string[]): string[] {
  return items.length === 0 ? [] : [items.map((item) => `- ${item}`).join("\n")];
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const lines = [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  return rows.length === 0 ? [] : [lines.join("\n")];
}

function codeBlock(language: string, text: string): string {
  const fence = "`".repeat(Math.max(3, ...Array.from(text.matchAll(/`+/g), ([run]) => run.length + 1)));
  return `${fence}${language}\n${text}\n${fence}`;
}
