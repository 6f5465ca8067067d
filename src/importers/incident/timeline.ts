/** Converts a CSV timeline with the columns time, target and event to faults. */
import { formatDuration, shorten } from "../../base/index.ts";
import { LINK_FAULTS, MESSAGE_FAULTS, parseSettingValue } from "../../scenario/index.ts";
import {
  checkFieldCount,
  convertAll,
  findColumn,
  isHeader,
  readCsv,
  reject,
  requireColumn,
  type Field,
} from "./csv.ts";
import { resolveRepairs, splitNames, UP, type RecordedFault, type Targets } from "./repairs.ts";
import { createTimeParser, type Timestamp } from "./timestamps.ts";

/** The text of a `note` row, or the comment of another row. */
export interface Remark {
  readonly time: Timestamp;
  readonly text: string;
}

export interface RecordedFaults {
  readonly faults: readonly RecordedFault[];
  readonly remarks?: readonly Remark[];
  /** Sentences about records that were left out, or that may not have the intended effect. */
  readonly notes: readonly string[];
}

const TIME_COLUMNS = ["time", "timestamp", "at"];
const TARGET_COLUMNS = ["target", "node", "host", "service"];
const EVENT_COLUMNS = ["event", "fault", "action"];
const COMMENT_COLUMNS = ["comment", "note", "notes", "description"];
const DURATION_COLUMNS = ["duration", "for"];

/** Words that operators use for a kind of fault. */
const SYNONYMS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    crash: ["kill", "killed", "crashed", "down", "stop", "stopped"],
    restart: ["restarted"],
    [UP]: ["start", "started"],
    pause: ["paused", "freeze", "hang"],
    resume: ["resumed"],
    isolate: ["isolated"],
    partition: ["partitioned"],
    heal: ["healed"],
  }).flatMap(([kind, words]) => words.map((word) => [word, kind] as const)),
);

/** An event that is an observation, such as an alert, and so is not scripted. */
const NOTE = "note";

/**
 * Reads a timeline. Without a header, the columns are time, target, event and an optional comment.
 *
 * @throws InvalidInputError for unreadable rows.
 */
export function readTimeline(text: string, file: string, targets: Targets): RecordedFaults {
  const rows = readCsv(text, file);
  const header = rows[0] && isHeader(rows[0]) ? rows.shift() : undefined;
  const [, value, more] = rows[0] ?? [];
  if (value !== undefined && more === undefined && /^[\d.]+$/.test(value.text))
    reject(value.location, "this file is a time series, so import it as the load or as a series (--as)");
  const required = header
    ? [TIME_COLUMNS, TARGET_COLUMNS, EVENT_COLUMNS].map((names) => requireColumn(header, names))
    : [0, 1, 2];
  const commentColumn = header ? findColumn(header, COMMENT_COLUMNS) : 3;
  const durationColumn = header ? findColumn(header, DURATION_COLUMNS) : -1;
  const ignored = header?.filter((_, at) => ![...required, commentColumn, durationColumn].includes(at)) ?? [];
  // Without its duration, a fault would be permanent.
  const misnamed = ignored.find((column) => /^duration/i.test(column.text));
  if (misnamed !== undefined)
    reject(
      misnamed.location,
      `name the column "${shorten(misnamed.text)}" "duration", and give each value its unit, as in 5min`,
    );
  const parseTime = createTimeParser();
  const remarks: Remark[] = [];
  const all = convertAll(rows, (row): RecordedFault => {
    checkFieldCount(row, Math.max(...required) + 1, header?.length ?? 4);
    const [time, target, event] = required.map((column) => row[column]!) as [Field, Field, Field];
    const duration = row[durationColumn] === undefined ? "" : toDuration(row[durationColumn]);
    const parsed = parseEvent(event, target);
    if (duration !== "" && parsed.options?.["for"] !== undefined)
      reject(row[durationColumn]!.location, "the event already has a duration");
    const timestamp = parseTime(time);
    const parts = parsed.kind === NOTE ? [target.text, event.text.replace(/^note\W*/i, "")] : [];
    const remark = [...parts, row[commentColumn]?.text].filter(Boolean).join(": ");
    if (remark !== "") remarks.push({ time: timestamp, text: remark });
    return {
      time: timestamp,
      ...parsed,
      ...(duration !== "" && { options: { ...parsed.options, for: duration } }),
      locations: { target: target.location, event: event.location },
    };
  });
  // In a file with the newest row first, rows with the same time are in reverse order too.
  if (
    all.some(({ time }) => time.us < all[0]!.time.us) &&
    all.every(({ time }, at) => at === 0 || time.us <= all[at - 1]!.time.us)
  )
    all.reverse();
  const { faults, notes } = resolveRepairs(
    all.filter(({ kind }) => kind !== NOTE).toSorted((a, b) => a.time.us - b.time.us),
    targets,
  );
  return {
    faults,
    remarks: remarks.toSorted((a, b) => a.time.us - b.time.us),
    notes: [...notes, ...ignored.map((column) => `Ignored the column "${shorten(column.text)}".`)],
  };
}

/** Converts a number of seconds or `h:mm:ss` to a duration. Other text is left to the scenario's validation. */
function toDuration({ text, location }: Field): string {
  const [, hours, minutes, seconds] = /^(\d+):([0-5]\d):([0-5]\d(?:\.\d+)?)$/.exec(text)?.map(Number) ?? [];
  if (/^\d+:\d\d$/.test(text))
    reject(location, `the duration "${text}" can mean hours or minutes`, {
      accepted: [`${text}:00`, `0:${text.padStart(5, "0")}`, "90s"],
    });
  if (hours === undefined) return text.replace(/^[\d.]+$/, "$&s").replaceAll(" ", "");
  return formatDuration(Math.round(1e6 * (3_600 * hours + 60 * minutes! + seconds!)));
}

/** Parses an event such as `pause for 5s` or `reconfigure to { maxInFlight: 40 }`: a kind, then keys and values. */
export function parseEvent(
  { text, location }: Field,
  target: Field,
): Pick<RecordedFault, "kind" | "target" | "options"> {
  const [first = "", ...words] =
    text.replace(/(\bfor [\d.]+) (ms|s|min|h)\b/, "$1$2").match(/[{[].*|[^\s=]+/gs) ?? [];
  const word = first.toLowerCase().replace(/:$/, "");
  const kind = SYNONYMS.get(word) ?? word;
  if (kind === NOTE) return { kind, target: undefined };
  const pairs = words.flatMap((key, at) => (at % 2 === 0 ? [[key, words[at + 1]] as const] : []));
  if (
    !/^[a-z][a-z-]*$/.test(kind) ||
    kind === "at" ||
    new Set(pairs.map(([key]) => key)).size < pairs.length ||
    pairs.some(([key, value]) => key === "at" || value === undefined)
  )
    reject(location, `unreadable event "${shorten(text)}"`, {
      accepted: ["crash", "pause for 5s", "load to 500/s ramp 10s", "admin command promote", NOTE],
    });
  const options = Object.fromEntries(
    pairs.map(([key, value]) => [
      key,
      parseSettingValue(
        key === "for" && value!.includes(":") ? toDuration({ text: value!, location }) : value!,
      ),
    ]),
  );
  if (target.text.includes("<-"))
    reject(target.location, "a link has one direction, from left to right", {
      accepted: ['"a -> b" with cut', '"a | b" with partition'],
    });
  const isHeal = kind === "heal" || (kind === UP && /->|\|/.test(target.text));
  if (isHeal) return { kind: "heal", target: target.text === "" ? "all" : target.text, options };
  if (target.text === "") reject(target.location, `the event "${shorten(text)}" has no target`);
  if (kind === "partition" && target.text.includes("->"))
    reject(location, "a partition has no direction", { nearest: "cut" });
  if (target.text.includes("->") && ![...LINK_FAULTS, ...MESSAGE_FAULTS].includes(kind))
    reject(location, `"${word}" applies to nodes, but "${shorten(target.text)}" is a link`, {
      accepted: [...LINK_FAULTS, "heal"],
    });
  if (target.text.includes("|") && kind !== "partition")
    reject(location, `"${word}" does not apply to groups of nodes; write a link as "a -> b"`, {
      accepted: ["partition", "heal"],
    });
  const groups = target.text.split(/\||->/).map(splitNames);
  const nodes = groups.map((group) => (group.length === 1 ? group[0] : group));
  if (groups.length > 1) return { kind, target: kind === "partition" ? groups : nodes, options };
  const isOneSide = kind === "partition" && !["bridge", "majority-ring"].includes(target.text);
  return { kind, target: isOneSide ? [groups[0], ["rest"]] : nodes[0], options };
}
