/** Build-time index of `concepts/`. The text of a page loads on demand. */
declare module "virtual:concepts" {
  /** The front matter of a concept's page. */
  export interface Concept {
    /** The file name without its extension. The page is `#/learn/NAME`. */
    readonly name: string;
    readonly title: string;
    /** The area of the catalog, such as `Resilience`. */
    readonly area: string;
    readonly summary: string;
    /** Other names of the concept. */
    readonly synonyms: readonly string[];
    /** Glossary terms that the page explains. */
    readonly terms: readonly string[];
    /** Names of other concepts. */
    readonly related: readonly string[];
    /** Names of gallery scenarios, in reading order. */
    readonly lessons: readonly string[];
    readonly adds?: Addition;
  }
  /** What "Add to my system" adds: a component of the editor, or a standard mitigation by its name. */
  export type Addition =
    | { readonly component: import("./views/build/systems.ts").Kind }
    | { readonly mitigation: string };
  /** One of the two runs of a key figure: a gallery scenario with the settings of a claim. */
  export interface FigureVariant {
    readonly label: string;
    /** What the run shows, as a sentence. */
    readonly result: string;
    readonly name: string;
    readonly set: readonly (readonly [path: string, value: string])[];
  }
  export interface ConceptText {
    /** Markdown, in the order of the template. */
    readonly sections: readonly { readonly title: string; readonly text: string }[];
    /** The run without the pattern, then the run with it. */
    readonly variants: readonly [FigureVariant, FigureVariant];
    /** Further settings for drawing both runs, if the page replaces their key figure. */
    readonly figureSettings?: FigureVariant["set"];
  }
  /** Grouped by area, in display order. */
  export const concepts: readonly Concept[];
  /** Resolves to undefined if there is no such concept. */
  export function readConcept(name: string): Promise<ConceptText | undefined>;
}
