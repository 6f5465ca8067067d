#!/usr/bin/env bash
# Mermaid 13.0.0 accepts the declaration of the participant "eu-xray", but no message to it.
#
# Guess: a sequence diagram can use any participant that it has declared, and a hyphen is valid in a name.
#
# Seen: both hold for "eu-west". "participant eu-xray" also parses, but "client->>eu-xray: get" is a syntax error, because "-x" inside
# the name is read as the arrow of a lost message. A diagram generated from service names therefore fails for only some systems.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund mermaid@13.0.0

cat >check.mjs <<'JS'
import mermaid from "mermaid";

const verdictOf = (...lines) =>
  mermaid.parse(["sequenceDiagram", ...lines].join("\n")).then(
    () => "accepted",
    () => "rejected",
  );
const results = [];
for (const name of ["eu-west", "eu-xray"]) {
  const declaration = `participant ${name}`;
  results.push(`${name}: declaration ${await verdictOf(declaration)}, message ${await verdictOf(declaration, `client->>${name}: get`)}`);
}
const found = results.join("; ");
console.log(`mermaid 13.0.0: ${found}`);
const recorded = "eu-west: declaration accepted, message accepted; eu-xray: declaration accepted, message rejected";
if (found !== recorded) {
  console.log(`This has changed: it was ${recorded}.`);
  process.exit(1);
}
JS
node check.mjs
