#!/usr/bin/env bash
# In @fullstax/kaplan-meier-estimator 3.1.2, the survival curve depends on the order of the observations.
#
# The Kaplan-Meier estimate is a function of the set of observations, and the README does not ask for sorted input.
# `compute` sorts a copy of the data but then visits the times in their original order. With events at times 1 to 4
# listed in reverse, it reports that nobody survives time 1 and that 75% survive time 4. Sorted input is handled correctly.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @fullstax/kaplan-meier-estimator@3.1.2

cat >check.mjs <<'JS'
import { compute } from "@fullstax/kaplan-meier-estimator";

console.log("@fullstax/kaplan-meier-estimator 3.1.2, survival at times 1, 2, 3, and 4 without censoring:");
let unchanged = true;
for (const [times, recorded] of [
  [[1, 2, 3, 4], "0.75, 0.50, 0.25, 0.00"],
  [[4, 3, 2, 1], "0.00, 0.25, 0.50, 0.75"],
  [[2, 4, 1, 3], "0.25, 0.75, 0.00, 0.50"],
]) {
  const curve = compute(times, [true, true, true, true]).sort((a, b) => a.time - b.time);
  const found = curve.map((point) => point.rate.toFixed(2)).join(", ");
  console.log(`  input ${times.join(", ")}: ${found}`);
  if (found !== recorded) {
    console.log(`This has changed: the recorded curve is ${recorded}.`);
    unchanged = false;
  }
}
process.exit(unchanged ? 0 : 1);
JS
node check.mjs
# Observed output:
# @fullstax/kaplan-meier-estimator 3.1.2, survival at times 1, 2, 3, and 4 without censoring:
#   input 1, 2, 3, 4: 0.75, 0.50, 0.25, 0.00
#   input 4, 3, 2, 1: 0.00, 0.25, 0.50, 0.75
#   input 2, 4, 1, 3: 0.25, 0.75, 0.00, 0.50
