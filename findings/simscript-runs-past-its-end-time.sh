#!/usr/bin/env bash
# In simscript 1.0.37, a simulation runs past `timeEnd` to the next event, and utilization covers the longer run.
#
# `timeEnd` is documented as the end time of the simulation. With an end time of 60, a server that is busy from 0 to 54
# has a utilization of 0.9. If the next event is an unrelated timer at 3,600, the timer fires, the run ends at 3,600,
# and the utilization is 0.015. The end time is checked only after the clock has advanced and the event has run.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund simscript@1.0.37

cat >check.cjs <<'JS'
// The package is written for browsers and yields between frames.
globalThis.requestAnimationFrame = setImmediate;
const assert = require("node:assert/strict");
const { Entity, Queue, Simulation } = require("simscript");

function simulate(timerDelay) {
  const server = new Queue("server", 1);
  let timerFired = false;
  class Job extends Entity {
    async script() {
      await this.seize(server, 54);
    }
  }
  class Timer extends Entity {
    async script() {
      await this.delay(timerDelay);
      timerFired = true;
    }
  }
  const simulation = new Simulation({ timeEnd: 60 });
  simulation.starting.addEventListener(() => {
    simulation.activate(new Job());
    simulation.activate(new Timer());
  });
  return new Promise((resolve) => {
    simulation.finished.addEventListener(() =>
      resolve({ end: simulation.timeNow, timerFired, utilization: server.utilization }),
    );
    simulation.start();
  });
}

(async () => {
  const seen = [await simulate(60), await simulate(3600)];
  for (const { end, timerFired, utilization } of seen)
    console.log(`simscript 1.0.37, timeEnd 60: ends at ${end}, timer fired: ${timerFired}, utilization ${utilization}`);
  assert.deepEqual(seen, [
    { end: 60, timerFired: true, utilization: 54 / 60 },
    { end: 3600, timerFired: true, utilization: 54 / 3600 },
  ]);
})();
JS
node check.cjs
# simscript 1.0.37, timeEnd 60: ends at 60, timer fired: true, utilization 0.9
# simscript 1.0.37, timeEnd 60: ends at 3600, timer fired: true, utilization 0.015
