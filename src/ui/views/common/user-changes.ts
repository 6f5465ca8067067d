import type { RunInfo } from "../../../session/index.ts";
import type { RunState } from "../../run/state/run-store.ts";
import { findParam } from "../../../scenario/migrate/v1-params.ts";

/**
 * Returns the parts of the scenario that the user changed, as phrases that follow "you changed", such as `the faults`.
 *
 * @param originalSeed - The seed in the scenario's file. Unknown for scenarios outside the gallery.
 */
export function describeUserChanges(
  { params, unchangedParams, set, seed, branch, branches }: RunInfo,
  originalSeed?: string,
): readonly string[] {
  const values = set
    .filter(([path]) => !["predict", "title", "study.cell"].includes(path))
    .flatMap(([path, value]) => {
      const param = params.find((one) => one.path === path) ?? findParam(params, path);
      if (param !== undefined && unchangedParams?.includes(param.name) === true) return [];
      const name = param?.label === undefined ? describePath(param?.name ?? path) : `“${param.label}”`;
      return /^[[{]/.test(value) ? name : `${name} to ${value}`;
    });
  const edits: string[] = [];
  let at = branches.find(({ id }) => id === branch);
  while (at?.parent !== undefined) {
    const { parent } = at;
    // Settings and named variants, such as "Retry budget", are already in `set`.
    if (at.edits.includes("text")) edits.push("the scenario's text");
    if (at.edits.includes("fault")) edits.push("the faults");
    at = branches.find(({ id }) => id === parent);
  }
  const isOtherSeed = originalSeed === undefined ? seed !== branches[0]?.seed : seed !== originalSeed;
  return Array.from(new Set([...values, ...(isOtherSeed ? ["the seed"] : []), ...edits]));
}

/** Names a setting by its last key and its owner: `services.shop.warmPool` is `“warm pool” of shop`. */
function describePath(path: string): string {
  const [section = "", ...keys] = path.match(/[^.[\]]+/g) ?? [];
  const toWords = (key: string): string => key.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  let owner = `the ${toWords(section)}`;
  if (section === "faults" && keys.length > 0) owner = `fault ${Number(keys.shift()) + 1}`;
  else if (["services", "clients", "controllers"].includes(section)) owner = keys.shift() ?? owner;
  const key = keys.findLast((one) => !/^\d+$/.test(one));
  return key === undefined ? owner : `“${toWords(key)}” of ${owner}`;
}

/** Returns the label of the button in a lesson's text whose settings are the only changes to a run, if there is one. */
export function findTriedLabel(info: RunInfo, lesson: string, originalSeed?: string): string | undefined {
  if (describeUserChanges({ ...info, set: [] }, originalSeed).length > 0) return undefined;
  const keyOf = (set: RunInfo["set"]): string =>
    JSON.stringify(set.map(([name, value]) => [findParam(info.params, name)?.path ?? name, value]));
  const tried = info.thingsToTry?.filter(({ set }) => keyOf(set) === keyOf(info.set)) ?? [];
  return Array.from(lesson.matchAll(/\[([^\]]+)\]\(claim: "(.+?)"\)/g)).find(([, , quote]) =>
    tried.some(({ description }) => description.includes(quote!)),
  )?.[1];
}

/**
 * Returns the run whose settings count as the originals, so that the UI can show which ones the user has changed.
 *
 * Normally, this is the run as it was first opened. If the user has since replaced the whole scenario, the old settings
 * are irrelevant. The current run is then returned, so none of its settings appear as changed.
 */
export function baselineOf({ opened, info }: RunState): RunInfo | undefined {
  const isDetached = info?.isLessonDetached === true || opened?.isLessonDetached === true;
  return isDetached && info?.title !== opened?.title ? info : opened;
}
