#!/usr/bin/env bash
# dagre 3.1.5 routes a self-loop away from its node and partly outside the drawing.
#
# The guess was that the route of an edge from a node to itself starts and ends on that node's border, like the route of any other
# edge. With two 40 × 40 nodes, the node spans 0 to 40 in x and y. The loop starts at (100, 0), outside a drawing that is 90 wide, and
# ends at (80, 20). No point touches the node. A service that calls itself therefore gets a stray line.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @dagrejs/dagre@3.1.5

cat >check.cjs <<'JS'
const { graphlib, layout } = require("@dagrejs/dagre");

const graph = new graphlib.Graph().setGraph({});
for (const name of ["api", "db"]) graph.setNode(name, { width: 40, height: 40 });
graph.setEdge("api", "api", {}).setEdge("api", "db", {});
layout(graph);

const format = ({ x, y }) => `(${x}, ${y})`;
const { points } = graph.edge("api", "api");
const found = `node at ${format(graph.node("api"))}, loop from ${format(points[0])} to ${format(points.at(-1))}, width ${graph.graph().width}`;
console.log(`@dagrejs/dagre 3.1.5: ${found}`);
const recorded = "node at (20, 20), loop from (100, 0) to (80, 20), width 90";
if (found !== recorded) {
  console.log(`This has changed: it was ${recorded}.`);
  process.exit(1);
}
JS
node check.cjs
