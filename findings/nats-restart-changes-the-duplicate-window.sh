#!/usr/bin/env bash
# A clean restart of NATS Server 2.9.10 stretches a 6 s duplicate window to 11 s for one message and cuts it short for another.
#
# A JetStream stream drops a message whose `Nats-Msg-Id` it has accepted within `duplicate_window`. The guess is that, with file storage, a
# clean restart makes no difference. Each case publishes a message, retries after 5 s, and keeps retrying until the ID is accepted again.
# Without a restart, that takes 6 s. After a restart, it takes 11 s: a whole window from the first retry, so messages are dropped long after
# their ID should have expired. If the original was purged before the restart, the first retry is accepted, although a purge alone leaves the
# window at 6 s. Issue 3272 of nats-server reports the purged case.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq nats-server=2.9.10-1+b3 2>/dev/null
dpkg-deb -x nats-server_*.deb package
npm init -y >/dev/null
npm install --silent --no-audit --no-fund nats@2.29.3

cat >check.mjs <<'JS'
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, nanos } from "nats";

const [WINDOW, FIRST_RETRY] = [6000, 5000];
const listener = createServer().listen(0, "127.0.0.1");
await once(listener, "listening");
const { port } = listener.address();
await once(listener.close(), "close");

/** Runs the server for the duration of `use`, and ends with a clean shutdown. */
async function withServer(use) {
  const options = `--addr 127.0.0.1 --port ${port} --jetstream --store_dir store`;
  const server = spawn("package/usr/sbin/nats-server", options.split(" "), { stdio: "ignore" });
  const exited = once(server, "exit");
  let client;
  try {
    for (let attempt = 0; !client && attempt < 100; attempt++) {
      client = await connect({ servers: `127.0.0.1:${port}` }).catch(() => sleep(100));
    }
    return await use(client);
  } finally {
    await client?.close();
    server.kill("SIGINT");
    await exited;
  }
}

const publish = (client, name) => client.jetstream().publish(name, "job", { msgID: "job-1" });

async function publishOriginal(client, name, isPurged) {
  const { streams } = await client.jetstreamManager();
  await streams.add({ name, subjects: [name], storage: "file", duplicate_window: nanos(WINDOW) });
  await publish(client, name);
  const start = performance.now();
  if (isPurged) await streams.purge(name);
  return { name, start };
}

async function secondsUntilAccepted(client, { name, start }) {
  await sleep(start + FIRST_RETRY - performance.now());
  while ((await publish(client, name)).duplicate && performance.now() - start < 3 * WINDOW) await sleep(50);
  return (performance.now() - start) / 1000;
}

const publishBoth = async (client, group) => [
  await publishOriginal(client, `kept-${group}`, false),
  await publishOriginal(client, `purged-${group}`, true),
];
const originals = await withServer((client) => publishBoth(client, "with-restart"));
const seconds = await withServer(async (client) => {
  originals.push(...(await publishBoth(client, "without-restart")));
  return Promise.all(originals.map((original) => secondsUntilAccepted(client, original)));
});

console.log("NATS Server 2.9.10, duplicate_window 6 s, retries from 5 s on, time until the ID is accepted again:");
originals.forEach(({ name }, index) => console.log(`  ${name}: ${seconds[index].toFixed(1)} s`));
const isAsRecorded = seconds.map(Math.round).join() === "11,5,6,6";
if (!isAsRecorded) console.log("This has changed: it took 11 s (kept) and 5 s (purged) with a restart, and 6 s for both without one.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
