import { isPlain } from "../edit/flow-text.ts";
import { parseDocument } from "../parse/yaml-parser.ts";

/** The text as a YAML value, or as it is where it cannot be read as one: `1ms..5ms`, `a: b`. */
export function readValue(text: string): unknown {
  if (text.length > 100_000 || isPlain(text.replaceAll(",", ""))) return text;
  const parsed = parseDocument(text, { prettyErrors: false, logLevel: "silent" });
  if (parsed.errors.length > 0 || parsed.warnings.length > 0 || parsed.contents === null) return text;
  try {
    return parsed.toJS({ maxAliasCount: 0 }) as unknown;
  } catch {
    return text;
  }
}
