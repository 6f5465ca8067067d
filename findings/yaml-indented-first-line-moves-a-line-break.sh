#!/usr/bin/env bash
# In yaml 2.9.1, printing an unmodified document can move a line break inside a string.
#
# A folded block (`>`) keeps the line breaks around any line with extra indentation, so such a line cannot be wrapped.
# The guess was that parsing and printing may change a document's layout, but never its strings. The package leaves a
# long indented line alone, unless it is the first of its block. Then it wraps the line, which splits the command below
# in two and joins its tail to the line after it. The option `lineWidth: 0` avoids it.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund yaml@2.9.1

cat >check.cjs <<'JS'
const { parse, parseDocument } = require("yaml");

const command = "simulate --clients 200 --servers 3 --retries 5 --timeout 250ms --queue 1000 --seed 42";
const first = `note: >2\n    ${command}\n  fails.\n`;
const second = `note: >2\n  The command\n    ${command}\n  fails.\n`;
const reprinted = (text, options) => parse(parseDocument(text).toString(options)).note;

const before = parse(first).note;
const after = reprinted(first);
const isSecondKept = reprinted(second) === parse(second).note;
const isUnwrappedKept = reprinted(first, { lineWidth: 0 }) === before;
console.log("yaml 2.9.1:");
console.log(`  before: ${JSON.stringify(before)}`);
console.log(`  after:  ${JSON.stringify(after)}`);
console.log(`  kept as the second line: ${isSecondKept}; kept with lineWidth 0: ${isUnwrappedKept}`);

const isAsRecorded =
  before === `  ${command}\nfails.\n` &&
  after === `  ${command.replace(" --seed", "\n--seed")} fails.\n` &&
  isSecondKept &&
  isUnwrappedKept;
if (!isAsRecorded) console.log("This has changed: only the first line was split, before --seed.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.cjs
# Observed output:
# yaml 2.9.1:
#   before: "  simulate --clients 200 --servers 3 --retries 5 --timeout 250ms --queue 1000 --seed 42\nfails.\n"
#   after:  "  simulate --clients 200 --servers 3 --retries 5 --timeout 250ms --queue 1000\n--seed 42 fails.\n"
#   kept as the second line: true; kept with lineWidth 0: true
