/** Build-time index of `docs/`. The text of a page loads on demand. */
declare module "virtual:docs" {
  export interface DocPage {
    /** The file name without its extension. The page is `#/docs/NAME`. */
    readonly name: string;
    readonly title: string;
    /** The second-level headings. */
    readonly sections: readonly string[];
  }
  export const docs: readonly DocPage[];
  /** The URLs of the images that the pages show, by file name. */
  export const images: Readonly<Record<string, string>>;
  /** Loads a page's Markdown in the format of `pack`. Returns undefined if there is no such page. */
  export function readPackedDoc(name: string): Promise<string> | undefined;
}
