/** The export formats. `scenario` is the run's scenario file, and `run` is the saved branch tree. */
export const EXPORT_FORMATS = ["perfetto", "shiviz", "otlp", "jepsen", "csv", "scenario", "run"] as const;

export type ExportFormat = (typeof EXPORT_FORMATS)[number];

/** An exported file. A Blob can exceed the maximum string length and is passed between threads without copying. */
export interface ExportedFile {
  readonly name: string;
  readonly content: Blob;
}
