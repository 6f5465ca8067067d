import { err, ok, type Result } from "../../../base/index.ts";
import { cannotBeHistory } from "../../../history/index.ts";
import { isCourseFile } from "../../../scenario/migrate/v1-web-app.ts";

/** `scenario` includes saved runs and exported traces, which contain their scenario. `traces` includes manifests. */
export type FileKind = "scenario" | "history" | "course" | "answers" | "timeline" | "samples" | "traces";

export const ACCEPTED_FORMATS =
  "a scenario or a course (YAML), a saved run or an exported trace (JSON), traces of a running system (OTLP, Jaeger, Zipkin, Tempo), a recorded history (Jepsen EDN or log, JSON Lines, Porcupine, Plume, dbcop, Cobra), an incident’s timeline or time series (CSV, Prometheus), or students’ answers (text with LCA1 codes)";

/** Number of leading bytes that `recognizeFile` needs. */
const HEAD_BYTES = 1 << 16;
/** A chat log can have its first answer code anywhere, so this many bytes are searched for one. */
const CHAT_BYTES = 1 << 24;

/** Matches the start of a Lightcone file, or of a trace in a format that Lightcone exports. */
const LIGHTCONE_FILE =
  /\blightcone(?:\.run\b|"?\s*:)|(?:^|[{,])\s*"?(?:title|cluster|clients)"?\s*:|"traceEvents"|^\[\s*\{[^}]*"ph"|\(\?<(?:event|host|clock)>|^time_us,/m;

const SPANS = /"(?:resourceSpans|batches|traceI[dD])"\s*:/;
const MANIFEST = /(?:^|[{,])\s*"?apiVersion"?:/m;

const ANSWER_CODE = /\bLCA1-[\w-]{8}/;

/** Matches the CSV and JSON tables that the answer pages export. */
const ANSWER_TABLE = /^class,student,lesson,|^\[\s*\{\s*"class":.*\s*"student":/;

const PROMETHEUS_RESPONSE =
  /^\s*(?:\{\s*"status"\s*:\s*"(?:success|error)"|\[\s*\{\s*"metric"\s*:)|"resultType"\s*:/;

/** Matches a CSV row that starts with a time, or the header of a column of times. */
const TIMED_ROW = /^"?(?:T?\+?\d|time)[^,;\t\n]{0,40}[,;\t]/im;
const NUMERIC_ROW = /^"?\d[^,;\t\n]{0,40}[,;\t] ?"?[\d.e+-]{1,30}"? ?(?:[,;\t]|\r?$)/m;
const EVENT_COLUMN = /^.{0,200}\b(?:event|fault|action)\b/i;

export async function recognizeBlob(file: File): Promise<Result<FileKind, string>> {
  const kind = recognizeFile(file.name, new Uint8Array(await file.slice(0, HEAD_BYTES).arrayBuffer()));
  return !kind.ok && ANSWER_CODE.test(await file.slice(0, CHAT_BYTES).text()) ? ok("answers") : kind;
}

/** Detects the kind of a file from its name and first bytes. The error continues a sentence that starts with the name. */
export function recognizeFile(name: string, head: Uint8Array): Result<FileKind, string> {
  const text = new TextDecoder().decode(head);
  if (text.trim() === "") return err("is empty");
  const isGzip = head[0] === 0x1f && head[1] === 0x8b;
  const isOwn = /\blightcone(?:\.run\b|"?\s*:)/.test(text);
  if (isGzip || (!isOwn && (SPANS.test(text) || MANIFEST.test(text)) && !/[:"]invoke\b/.test(text)))
    return ok("traces");
  if (ANSWER_CODE.test(text)) return ok("answers");
  if (ANSWER_TABLE.test(text))
    return err("is a table of answers for a spreadsheet. To count answers, open the students’ LCA1 codes");
  if (/\.md$/i.test(name)) return err("is Markdown. Open a lesson's text together with its scenario");
  if (isCourseFile(text)) return ok("course");
  if (PROMETHEUS_RESPONSE.test(text)) return ok("samples");
  if (LIGHTCONE_FILE.test(text)) return ok("scenario");
  if (/\.[ct]sv$/i.test(name) && TIMED_ROW.test(text))
    return ok(NUMERIC_ROW.test(text) && !EVENT_COLUMN.test(text) ? "samples" : "timeline");
  return isHistory(name, head, text) ? ok("history") : err("is not in a format that Lightcone reads");
}

function isHistory(name: string, head: Uint8Array, text: string): boolean {
  if (/\.(?:ya?ml|csv)$/i.test(name) || text.startsWith("%PDF")) return false;
  // A malformed history goes to the checker too, which reports each error with its line.
  const isMeantAsHistory =
    /\.(?:edn|jsonl|ndjson|hist|bincode)$/i.test(name) || /[:"]invoke\b|^\s*\{:/.test(text);
  return isMeantAsHistory || !cannotBeHistory(head);
}
