#!/usr/bin/env bash
# Mosquitto 2.0.20 keeps 50 messages for a slow subscriber when its limits allow 20 in flight and 10 in the queue.
#
# Guess: the broker keeps `max_inflight_messages` plus `max_queued_messages` and drops the rest. The sample configuration file describes
# the second setting as the number of messages held in addition to those in flight.
#
# Seen with a connected subscriber that delays its acknowledgments: the broker keeps the queue limit plus twice the in-flight limit.
# Limits of 1 and 10 keep 12 messages, limits of 20 and 10 keep 50, and the defaults of 20 and 1,000 keep 1,040. The subscriber later
# receives all of them, and the broker counts the rest as dropped. A loss estimate based on the documented capacity is too high.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge mosquitto=2.0.20 >/dev/null
npm init -y >/dev/null
npm install --silent mqtt@5.17.0

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { userInfo } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import mqtt from "mqtt";

const listener = createServer().listen(0, "127.0.0.1");
await once(listener, "listening");
const { port } = listener.address();
await once(listener.close(), "close");
const url = `mqtt://127.0.0.1:${port}`;

/** Runs the broker with the given settings for the duration of `action`, and ends with a clean shutdown. */
async function withBroker(settings, action) {
  const common = [`user ${userInfo().username}`, `listener ${port} 127.0.0.1`, "allow_anonymous true", "sys_interval 1"];
  writeFileSync("broker.conf", [...common, ...settings, ""].join("\n"));
  const broker = spawn("env/sbin/mosquitto", ["-c", "broker.conf"], { stdio: "ignore", timeout: 60_000 });
  const exited = once(broker, "exit");
  try {
    await sleep(1000);
    return await action();
  } finally {
    broker.kill();
    await exited;
  }
}

/** Waits for the broker to refresh its statistics, and returns its count of dropped messages. */
async function readDropped() {
  await sleep(3000);
  const client = mqtt.connect(url, { reconnectPeriod: 0 }).subscribe("$SYS/broker/publish/messages/dropped");
  const [, payload] = await once(client, "message");
  await client.endAsync();
  return Number(payload);
}

/** Publishes 1,100 messages at QoS 1 while the subscriber acknowledges nothing, and then lets it catch up. */
async function overflow() {
  const subscriber = await mqtt.connectAsync(url, { reconnectPeriod: 0 });
  await subscriber.subscribeAsync("jobs", { qos: 1 });
  let resume;
  const resumed = new Promise((resolve) => (resume = resolve));
  subscriber.handleMessage = (_, acknowledge) => resumed.then(() => acknowledge());
  const received = [];
  subscriber.on("message", (_, payload) => received.push(`${payload}`));

  const publisher = await mqtt.connectAsync(url, { reconnectPeriod: 0 });
  for (let i = 0; i < 1100; i++) await publisher.publishAsync("jobs", `${i}`, { qos: 1 });
  await publisher.endAsync();
  resume();
  const dropped = await readDropped();
  while (received.length + dropped < 1100 && subscriber.connected) await sleep(100);
  await subscriber.endAsync();
  return { delivered: new Set(received).size, dropped };
}

console.log("Mosquitto 2.0.20, 1,100 messages for a subscriber that delays its acknowledgments:");
for (const [settings, kept] of [
  [["max_inflight_messages 1", "max_queued_messages 10"], 12],
  [["max_inflight_messages 20", "max_queued_messages 10"], 50],
  [[], 1040],
]) {
  const found = await withBroker(settings, overflow);
  console.log(`  ${settings.join(", ") || "default limits"}:`, found);
  assert.deepEqual(found, { delivered: kept, dropped: 1100 - kept });
}
JS
node check.mjs
