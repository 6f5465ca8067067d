import type { BranchInfo } from "../api.ts";

type NamedBranch = Pick<BranchInfo, "id" | "name">;

/** Maximum length of a name component, which keeps the full file name within file system limits. */
const MAX_NAME_LENGTH = 80;

/**
 * Returns the file name for an edited run's scenario, such as `leader-partition.crash-n3-at-2-s.yaml`. The scenario
 * name makes the file easy to find, and the branch name prevents branches from overwriting each other. There is no
 * directory, because browser downloads have none.
 */
export function editedFileName(file: string, branch: number, branches: readonly NamedBranch[]): string {
  const scenario = stemOf(file)
    .replace(/\.edited$/, "")
    .slice(0, MAX_NAME_LENGTH);
  return `${scenario}.${branch === 0 ? "edited" : branchName(branch, branches)}.yaml`;
}

/** Returns the common prefix of a run's file names, such as `leader-partition.crash-n3-at-2-s.seed-42`. */
export function runName(fileName: string, seed: string): string {
  return `${sanitize(stemOf(fileName), 2 * MAX_NAME_LENGTH)}.seed-${sanitize(seed)}`;
}

/** Returns a branch's sanitized name, with its ID appended if another branch has the same sanitized name. */
function branchName(branch: number, branches: readonly NamedBranch[]): string {
  const name = sanitize(branches.find(({ id }) => id === branch)?.name ?? "branch");
  const isUnique = branches.every((other) => other.id === branch || sanitize(other.name) !== name);
  return isUnique ? name : `${name.slice(0, MAX_NAME_LENGTH - 4)}-${branch}`;
}

function stemOf(file: string): string {
  return file.replace(/^.*[\\/]/, "").replace(/\.(ya?ml|json)$/i, "");
}

/** Restricts text to characters that every file system accepts, and truncates it. */
function sanitize(text: string, maxLength = MAX_NAME_LENGTH): string {
  const words = text.replaceAll(/[^\w.-]+/g, "-").slice(0, maxLength);
  return words.replaceAll(/^-|-$/g, "") || "run";
}
