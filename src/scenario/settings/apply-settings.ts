import { isAlias, isCollection, isNode, visit, type Document } from "yaml";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { scenarioFormat, type SectionName } from "../schema/scenario-schema.ts";
import { withValues } from "../edit/edit-value.ts";
import { formatPath, parsePath, withValueAt, type Path } from "../parse/source-location.ts";
import { MAX_REPORTED_ERRORS } from "../parse/diagnostic.ts";
import { migrateSetting } from "../migrate/migrate.ts";
import { parseSettingValue } from "./setting-value.ts";
import {
  findSetting,
  isKnownPath,
  paramPaths,
  type SettingError,
  type Setting,
  type SettingText,
} from "./settings.ts";
import { withLineEndsOf } from "../edit/yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/**
 * Applies settings to a scenario in order. This happens before validation, so the new values are validated like those
 * in the file.
 *
 * A setting's path must name a parameter, exist in the scenario, or be defined by the format. An error in the scenario
 * itself can make a valid path look invalid. So if the scenario has errors, rejected settings are skipped, and
 * validation reports the scenario's errors instead.
 */
export function applySettings(
  yaml: YamlText,
  texts: readonly SettingText[],
): Result<{ readonly edited: YamlText; readonly settings: readonly Setting[] }, readonly InputError[]> {
  const settings: Setting[] = [];
  const errors: InputError[] = [];
  let { data } = yaml;
  for (const text of texts) {
    const [name, value] = migrateSetting(text, data);
    const path = findSetting({ ...yaml, data }, name);
    const problem = "problem" in path ? path : setValue(yaml.document, path, value);
    if (problem !== undefined)
      errors.push({ file: `--set ${text.join("=")}`, line: 0, column: 0, ...problem });
    else if (!("problem" in path)) {
      settings.push({ path, value });
      data = withValueAt(data, path, parseSettingValue(value));
    }
  }
  if (errors.length > 0 && !hasOwnErrors(data, settings)) return err(errors.slice(0, MAX_REPORTED_ERRORS));
  const edited = settings.length === 0 ? ok(yaml) : reparse(yaml, settings);
  return edited.ok ? ok({ edited: edited.value, settings }) : edited;
}

/**
 * Returns whether the scenario has errors that the settings did not cause: an invalid section that no setting changed,
 * or a parameter with an unknown path.
 */
function hasOwnErrors(data: unknown, settings: readonly Setting[]): boolean {
  const { sections } = scenarioFormat();
  const isMalformed = ([name, value]: [string, unknown]): boolean =>
    settings.every(({ path }) => path[0] !== name) &&
    !(Object.hasOwn(sections, name) && sections[name as SectionName].safeParse(value).success);
  return (
    Object.entries(data as object).some(isMalformed) ||
    Array.from(paramPaths(data).values()).some((path) => !isKnownPath({ data }, parsePath(path) ?? []))
  );
}

/** Parses the edited scenario again, because setting values can add aliases and nesting. */
function reparse(yaml: YamlText, settings: readonly Setting[]): Result<YamlText, readonly InputError[]> {
  const spliced = withValues(yaml.text, settings);
  if (spliced !== undefined) return ok({ ...spliced, file: yaml.file });
  const text = withLineEndsOf(yaml.text, yaml.document.toString({ lineWidth: 0 }));
  const reparsed = readYaml(text, yaml.file);
  return reparsed.ok ? ok({ ...reparsed.value, text }) : reparsed;
}

function setValue(document: Document, path: Path, text: string): SettingError | undefined {
  for (let depth = 1; depth < path.length; depth++) {
    const node = document.getIn(path.slice(0, depth), true);
    if (node === undefined) break;
    if (isAlias(node))
      return { problem: `${formatPath(path.slice(0, depth))} is an alias; set the value that it refers to` };
    if (!isCollection(node)) document.setIn(path.slice(0, depth), document.createNode({}));
  }
  const anchor = usedAnchor(document, document.getIn(path, true));
  if (anchor !== undefined)
    return {
      problem: `${formatPath(path)} is shared with other settings through the alias *${anchor}; edit it in the file`,
    };
  document.setIn(path, document.createNode(parseSettingValue(text)));
  return undefined;
}

/**
 * Returns an anchor on or inside `node` that an outside alias refers to. Replacing the node would leave that alias
 * dangling.
 */
function usedAnchor(document: Document, node: unknown): string | undefined {
  if (!isNode(node)) return undefined;
  const anchors = new Set<string>();
  visit(node, { Node: (_, { anchor }) => void (anchor !== undefined && anchors.add(anchor)) });
  let used: string | undefined;
  if (anchors.size > 0)
    visit(document, {
      Node: (_, one) => (one === node ? visit.SKIP : undefined),
      Alias: (_, { source }) => void (anchors.has(source) && (used = source)),
    });
  return used;
}
