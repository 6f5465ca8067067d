#!/usr/bin/env bash
# Mosquitto 2.0.20 drops fresh messages for an offline subscriber whose queue holds only expired ones.
#
# Guess: a message whose expiry interval has passed no longer counts toward `max_queued_messages`.
#
# Seen with a limit of 10: ten messages expire after 1 s, and ten more without an expiry follow 4 s later. The broker acknowledges all 20,
# drops the ten fresh ones, and delivers nothing when the subscriber returns. If the broker restarts from its persistence file between
# the two batches, it delivers all ten fresh messages. The same traffic therefore loses more when the broker stays up.
# Issue 2609 of eclipse-mosquitto/mosquitto reports for version 1.6.15 that expired messages stay in the store.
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
import { rmSync, writeFileSync } from "node:fs";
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

const session = { protocolVersion: 5, clientId: "worker", clean: false, reconnectPeriod: 0, properties: { sessionExpiryInterval: 600 } };

/** Publishes ten messages at QoS 1. A refusal by the broker throws. */
async function publishTen(payload, properties) {
  const publisher = await mqtt.connectAsync(url, { protocolVersion: 5, reconnectPeriod: 0 });
  for (let i = 0; i < 10; i++) await publisher.publishAsync("jobs", payload, { qos: 1, properties });
  await publisher.endAsync();
}

async function fillAndExpire() {
  const subscriber = await mqtt.connectAsync(url, session);
  await subscriber.subscribeAsync("jobs", { qos: 1 });
  await subscriber.endAsync();
  await publishTen("expired", { messageExpiryInterval: 1 });
  await sleep(4000);
}

async function publishAndCollect() {
  await publishTen("fresh", {});
  const delivered = { expired: 0, fresh: 0 };
  const subscriber = mqtt.connect(url, session).on("message", (_, payload) => delivered[payload]++);
  const dropped = await readDropped();
  await subscriber.endAsync();
  return { delivered, dropped };
}

const settings = ["max_queued_messages 10", "persistence true"];
const running = await withBroker(settings, () => fillAndExpire().then(publishAndCollect));
rmSync("mosquitto.db");
await withBroker(settings, fillAndExpire);
const restarted = await withBroker(settings, publishAndCollect);

console.log("Mosquitto 2.0.20, max_queued_messages 10, ten expired messages and then ten fresh ones:");
console.log("  without a restart:", running);
console.log("  with a restart in between:", restarted);
assert.deepEqual(running, { delivered: { expired: 0, fresh: 0 }, dropped: 10 });
assert.deepEqual(restarted, { delivered: { expired: 0, fresh: 10 }, dropped: 0 });
JS
node check.mjs
