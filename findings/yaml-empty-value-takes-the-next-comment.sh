#!/usr/bin/env bash
# In yaml 2.9.1, a nested mapping that ends in an empty value takes in the comment above the next top-level key.
#
# A tool that edits source text replaces the part between a node's start and its value end, the first two numbers of its
# `range`. The guess was that an unindented comment after a blank line lies outside the indented mapping before it. That
# holds if the mapping ends in `retries: null`. If it ends in `retries:`, which means the same, the range covers the
# comment, and replacing the mapping deletes it. The documentation warns that a comment may attach to another node,
# mainly after writing and rereading a file. It does not say that the value end can lie beyond such a comment.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund yaml@2.9.1

cat >check.cjs <<'JS'
const { parseDocument } = require("yaml");

console.log("yaml 2.9.1, the source range of the mapping under client:");
const found = ["retries: null", "retries:"].map((last) => {
  const text = `client:\n  ${last}\n\n# Measured in production.\nserver:\n  workers: 4\n`;
  const document = parseDocument(text);
  const [start, valueEnd] = document.get("client").range;
  const source = text.slice(start, valueEnd);
  console.log(`  ${JSON.stringify(document.toJS().client)} from ${JSON.stringify(source)}`);
  return source;
});
const isAsRecorded = found[0] === "retries: null\n" && found[1] === "retries:\n\n# Measured in production.\n";
if (!isAsRecorded) console.log("This has changed: only the range with the empty value covered the comment.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.cjs
# Observed output:
# yaml 2.9.1, the source range of the mapping under client:
#   {"retries":null} from "retries: null\n"
#   {"retries":null} from "retries:\n\n# Measured in production.\n"
