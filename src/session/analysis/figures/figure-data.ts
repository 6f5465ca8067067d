/** The data of a chart, independent of how it is drawn. The web app and the thumbnails both draw from these types. */

/** A color with a meaning: `ok` for goodput, `retry` for retries, `fault` for errors. The others tell lines apart. */
export type Tone = "ink" | "muted" | "ok" | "retry" | "fault" | "blue" | "olive";

/** One value per point. `undefined` leaves a gap. */
export type SeriesValues = readonly (number | undefined)[];

/** One line of a chart. */
export interface Series {
  readonly label: string;
  /** May be shorter than the x axis, which hides the rest. */
  readonly values: SeriesValues;
  /** Default: by position, together with `dash`. */
  readonly tone?: Tone;
  readonly dash?: "solid" | "dashed" | "dotted" | "dash-dot";
  /** Shades the area between the line and `from`, which defaults to the x axis. */
  readonly area?: { readonly tone?: Tone; readonly from?: SeriesValues };
  /** The bounds of a confidence band. */
  readonly low?: SeriesValues;
  readonly high?: SeriesValues;
  /** Values for the times at which `values` has a gap or says little. They are dotted and have their own label. */
  readonly substitute?: { readonly label: string; readonly values: SeriesValues };
  /** Whether each value holds until the next point. */
  readonly isStepped?: boolean;
  /** Whether the line is a limit that changes over time, such as a capacity. */
  readonly isLimit?: boolean;
}

/** A constant limit, such as a timeout, in the unit of the chart. */
export interface Limit {
  readonly label: string;
  readonly value: number;
}

/** The interval in which a fault is active. Both ends are equal for an instantaneous fault. */
export interface FaultMark {
  readonly label: string;
  readonly fromUs: number;
  readonly toUs: number;
}

export interface TimeSeries {
  readonly title: string;
  /** The unit of all values, such as `req/s`. Values in `ms` are shown in seconds once they are large. */
  readonly unit: string;
  /** The time of each point, in ascending order. */
  readonly timesUs: readonly number[];
  readonly series: readonly Series[];
  readonly limits?: readonly Limit[];
  /** For latencies, the percentage of the completed requests that succeeded, which are the only ones measured. */
  readonly coverage?: SeriesValues;
  /** The minimum extent of the y axis, such as 100 for percentages. */
  readonly top?: number;
  readonly isLogarithmic?: boolean;
}

/** An interval on a lane of a history figure: an operation, or a period in which a node has a role or holds a lock. */
export interface HistoryBar {
  readonly label: string;
  /** Replaces `label` if the lane has no room for all of its labels. */
  readonly shortLabel?: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly kind: "ok" | "violation" | "pending" | "failed" | "leader" | "candidate" | "event";
  /** The index of the client operation, if the bar is one. */
  readonly operation?: number;
}

/** A message between two timestamped events. Each end has the index of its lane. */
export interface HistoryMessage {
  readonly from: { readonly lane: number; readonly timeUs: number };
  readonly to: { readonly lane: number; readonly timeUs: number };
  readonly isViolation: boolean;
}

export interface History {
  readonly title: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly lanes: readonly { readonly name: string; readonly bars: readonly HistoryBar[] }[];
  readonly messages: readonly HistoryMessage[];
}
