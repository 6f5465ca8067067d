#!/usr/bin/env bash
# dagre 3.1.5 routes an edge that skips a rank outside the size that it reports for the drawing.
#
# The guess was that all coordinates lie between 0 and the graph's `width` and `height`, so that these can be an SVG's view box. The
# size covers only nodes and labels. In the smallest graph with a shortcut (a service that calls a database both through a cache
# and directly), the direct edge runs at y = -7.5, and a view box of the reported size cuts it off.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @dagrejs/dagre@3.1.5

cat >check.cjs <<'JS'
const { graphlib, layout } = require("@dagrejs/dagre");

const graph = new graphlib.Graph().setGraph({ rankdir: "LR" });
for (const name of ["api", "cache", "db"]) graph.setNode(name, { width: 40, height: 40 });
graph.setEdge("api", "cache", {}).setEdge("cache", "db", {}).setEdge("api", "db", {});
layout(graph);

const top = Math.min(...graph.edge("api", "db").points.map(({ y }) => y));
const found = `drawing from y = 0 to ${graph.graph().height}, edge at y = ${top}`;
console.log(`@dagrejs/dagre 3.1.5: ${found}`);
const recorded = "drawing from y = 0 to 67.5, edge at y = -7.5";
if (found !== recorded) {
  console.log(`This has changed: it was ${recorded}.`);
  process.exit(1);
}
JS
node check.cjs
