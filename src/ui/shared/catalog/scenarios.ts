import { gallery, type GalleryHead } from "virtual:gallery";
import type { Prediction } from "virtual:gallery-details";

export type { GalleryHead } from "virtual:gallery";
export type { Prediction } from "virtual:gallery-details";

/** A document's text, ready to be opened. */
interface ScenarioFile {
  /** As in a checkout, for messages and commands: `scenarios/consensus/split-vote.yaml`. */
  readonly file: string;
  readonly text: string;
  readonly data: unknown;
}

/** Scenarios with a lesson, which the gallery shows with a picture. */
export const shownScenarios: readonly GalleryHead[] = gallery.filter((entry) => entry.lesson !== undefined);

/** The scenario that opens for a visitor without an address. */
export const firstScenario: GalleryHead | undefined =
  gallery.find(
    (entry) => entry.name.startsWith("consensus/") && /cut[- ]off/i.test(`${entry.name} ${entry.title}`),
  ) ??
  shownScenarios[0] ??
  gallery[0];

export function findScenario(name: string): GalleryHead | undefined {
  return gallery.find((entry) => entry.name === name);
}

export async function scenarioFile(name: string): Promise<ScenarioFile | undefined> {
  const entry = findScenario(name);
  if (entry === undefined) return undefined;
  const document = await (await import("virtual:gallery-details")).readGalleryDocument(entry.file);
  return document && { file: `scenarios/${name}.yaml`, text: document.text, data: document.data };
}

/** `scenarios/consensus/split-vote.yaml` → `consensus/split-vote`; undefined for a file from elsewhere. */
export function scenarioName(file: string): string | undefined {
  return /^scenarios\/(.+)\.yaml$/.exec(file)?.[1];
}

/** The text that the gallery has for a run's file now; undefined when it has none. */
export async function galleryText(file: string): Promise<string | undefined> {
  return (await scenarioFile(scenarioName(file) ?? ""))?.text;
}

export async function readLesson({ file, lesson = "" }: GalleryHead): Promise<string | undefined> {
  const folder = file.includes("/") ? file.slice(0, file.lastIndexOf("/") + 1) : "";
  const { readGalleryLesson } = await import("virtual:gallery-details");
  return readGalleryLesson(folder + lesson.replace(/^\.\//, ""));
}

/** The lesson's question, needed before the run is shown. */
export async function readPrediction({ name }: GalleryHead): Promise<Prediction | undefined> {
  return (await import("virtual:gallery-details")).details[name]?.predict;
}

/** The lesson to read after this one. */
export async function readNext({ name }: GalleryHead): Promise<GalleryHead | undefined> {
  const next = (await import("virtual:gallery-details")).details[name]?.next;
  return next === undefined ? undefined : findScenario(next);
}

/** The scenario with a title, as lessons name each other. */
export function scenarioTitled(title: string): GalleryHead | undefined {
  return gallery.find((entry) => entry.title === title);
}
