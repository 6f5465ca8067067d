import type { BranchInfo } from "./api.ts";

type NamedBranch = Pick<BranchInfo, "id" | "name">;

/** Maximum length of a name component, which keeps the full file name within file system limits. */
const MOST_LETTERS = 80;

/**
 * Returns the file name for an edited run's scenario, such as `a-leader-is-cut-off.crash-n3-at-2-s.yaml`. The scenario
 * name makes the file easy to find, and the branch name prevents branches from overwriting each other. There is no
 * directory, because browser downloads have none.
 */
export function editedFileName(file: string, branch: number, branches: readonly NamedBranch[]): string {
  const scenario = stemOf(file)
    .replace(/\.edited$/, "")
    .slice(0, MOST_LETTERS);
  return `${scenario}.${branch === 0 ? "edited" : branchName(branch, branches)}.yaml`;
}

/** Returns the common prefix of a run's file names, such as `a-leader-is-cut-off.crash-n3-at-2-s.seed-42`. */
export function runName(fileName: string, seed: string): string {
  return `${plain(stemOf(fileName), 2 * MOST_LETTERS)}.seed-${plain(seed)}`;
}

/** Returns a branch's sanitized name, with its ID appended if another branch has the same sanitized name. */
function branchName(branch: number, branches: readonly NamedBranch[]): string {
  const name = plain(branches.find(({ id }) => id === branch)?.name ?? "branch");
  const isAlone = branches.every((other) => other.id === branch || plain(other.name) !== name);
  return isAlone ? name : `${name.slice(0, MOST_LETTERS - 4)}-${branch}`;
}

function stemOf(file: string): string {
  return file.replace(/^.*[\\/]/, "").replace(/\.(ya?ml|json)$/i, "");
}

/** Restricts text to characters that every file system accepts, and truncates it. */
function plain(text: string, most = MOST_LETTERS): string {
  const words = text.replaceAll(/[^\w.-]+/g, "-").slice(0, most);
  return words.replaceAll(/^-|-$/g, "") || "run";
}
