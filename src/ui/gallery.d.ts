/** The documents of `scenarios/`, as the build found them: what the page must know of all to open one. */
declare module "virtual:gallery" {
  /** A document's place and its name. Checked where it is opened. */
  export interface GalleryHead {
    /** `consensus/split-vote`: unique, and what `lightcone run` calls it. */
    readonly name: string;
    /** `consensus/split-vote.yaml`, for `readGalleryDocument`. */
    readonly file: string;
    readonly title?: string;
    readonly concept?: string;
    /** The lesson's path as the document gives it, relative to the document. */
    readonly lesson?: string;
    /** The document's seed, or the default seed if it specifies none. */
    readonly seed: string;
    /** Hints of the document about what to show. */
    readonly view?: {
      readonly selected?: string;
      readonly from?: string;
      readonly to?: string;
      readonly speed?: number;
      readonly opening?: string;
    };
  }
  /** Sorted by name. */
  export const gallery: readonly GalleryHead[];
}

/** Details for the gallery, the lessons' questions, and all texts: loaded with the gallery or the first run. */
declare module "virtual:gallery-details" {
  /** The rest of a document's head. */
  export interface GalleryDetails {
    readonly summary?: string;
    /** Other names of the subject, the plainest first: a card's second name, and words for the search. */
    readonly keywords?: readonly string[];
    /** The name of the lesson to read after this one. */
    readonly next?: string;
    readonly program?: string;
    readonly nodes?: number;
    /** Of a run with several systems, in the place of `nodes`. */
    readonly systems?: number;
    readonly until?: string;
    /** When the first fault strikes: `2s`. */
    readonly firstFault?: string;
    readonly predict?: Prediction;
  }
  /** A question to answer before the run is shown, as the session gives it for documents from elsewhere. */
  export type Prediction = NonNullable<import("../session/index.ts").RunInfo["predict"]>;
  /** Lessons in an order that makes sense; one of a topic has all lessons of that folder. */
  export interface LessonPath {
    /** `start-here`, or the topic's: `consensus`. */
    readonly name: string;
    readonly title: string;
    readonly says?: string;
    readonly steps: readonly PathStep[];
  }
  export interface PathStep {
    /** The scenario's name; of a lesson from elsewhere, its address in this page: `#/x/…`. */
    readonly lesson: string;
    /** Of a lesson from elsewhere. */
    readonly title?: string | undefined;
    /** Why it comes after the one before. */
    readonly because?: string | undefined;
  }
  export const paths: readonly LessonPath[];
  /** By name. */
  export const details: Readonly<Record<string, GalleryDetails>>;
  /** A document by its path under `scenarios/`, its text and the plain data of it; undefined if there is none. */
  export function readGalleryDocument(
    file: string,
  ): Promise<{ readonly text: string; readonly data: unknown }> | undefined;
  /** The same for the text of a lesson. */
  export function readGalleryLesson(file: string): Promise<string> | undefined;
}
