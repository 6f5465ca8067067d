// Whether prettier would leave every file as it is. It takes a minute of processor time for all of them; oxfmt, which writes
// the same but for rare cases, takes a second. So prettier reads only those that oxfmt would change.
import { spawnSync } from "node:child_process";

const fast = spawnSync("node_modules/.bin/oxfmt", ["--list-different", "."], { encoding: "utf8" });
const listed = (fast.stdout ?? "").split("\n").filter((line) => line !== "");
// 0: it would change none; 1: those listed. Anything else is no answer, as where it does not run.
const isAnswer = fast.status === 0 || (fast.status === 1 && listed.length > 0);
const left = isAnswer ? listed : ["."];
if (left.length > 0) {
  const args = ["--check", "--log-level", "warn", "--ignore-unknown", ...left];
  process.exitCode = spawnSync("node_modules/.bin/prettier", args, { stdio: "inherit" }).status ?? 1;
}
