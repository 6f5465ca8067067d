#!/usr/bin/env bash
# Mermaid 13.0.0 draws the message "GET /items?page=2&region=eu" as "GET /items?page=2®ion=eu", without a warning.
#
# Guess: a character reference ends with a semicolon, so the URL of a request is drawn as written.
#
# Seen: Mermaid also decodes the legacy references of HTML, which need no semicolon, at the start of a longer word. The parameters
# "region" and "timestamp" become "®ion" and "×tamp", and "zone" is unchanged.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund mermaid@13.0.0

cat >check.mjs <<'JS'
import mermaid from "mermaid";

const messages = ["zone=a", "region=eu", "timestamp=5"].map((parameter) => `client->>api: GET /items?page=2&${parameter}`);
const { svg, warnings } = await mermaid.render("diagram", ["sequenceDiagram", ...messages].join("\n"));
const drawn = svg.match(/(?<=>GET )[^<]*/g).map((text) => text.replaceAll("&amp;", "&"));
const found = `${drawn.join(", ")}, ${warnings.length} warnings`;
console.log(`mermaid 13.0.0: ${found}`);
const recorded = "/items?page=2&zone=a, /items?page=2®ion=eu, /items?page=2×tamp=5, 0 warnings";
if (found !== recorded) {
  console.log(`This has changed: it was ${recorded}.`);
  process.exit(1);
}
JS
node check.mjs
