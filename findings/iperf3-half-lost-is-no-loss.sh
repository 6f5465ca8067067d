#!/usr/bin/env bash
# iperf3 3.12 reports 0% UDP loss when half of the datagrams never arrive, if the outage lasts until the end or the rest arrive twice.
#
# Guess: the reported loss is the share of sent datagrams that never arrive, regardless of their position and of duplicates.
#
# Seen with 100 of 200 datagrams dropped: an outage in the middle gives "100/200 (50%)", but one at the end gives "0/100 (0%)", so a link
# that never recovers looks better than one that does. Dropping every other datagram gives "100/200 (50%)", but also duplicating the
# others gives "0/200 (0%)": each duplicate cancels the loss of a different datagram.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq iperf3=3.12-1+deb12u2 libiperf0=3.12-1+deb12u2 libsctp1=1.0.19+dfsg-2 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >check.cjs <<'JS'
const { spawn } = require("node:child_process");
const dgram = require("node:dgram");
const { once } = require("node:events");
const net = require("node:net");

const host = "127.0.0.1";
const iperf = (options) => spawn("package/usr/bin/iperf3", options.split(" "), { timeout: 20000 });

async function listen(server) {
  await once(server.listen(0, host), "listening");
  return server.address().port;
}

/** Sends about 200 datagrams through a relay that forwards `copies(n)` copies of the nth. The control connection stays intact. */
async function run(name, copies) {
  const spare = net.createServer();
  const serverPort = await listen(spare);
  await once(spare.close(), "close");
  const server = iperf(`-s -1 -B ${host} -p ${serverPort} --forceflush`);
  const serverExit = once(server, "exit");
  await once(server.stdout, "data");

  const control = net.createServer((socket) => {
    const upstream = net.connect(serverPort, host);
    for (const end of [socket, upstream]) end.on("error", () => {});
    socket.pipe(upstream).pipe(socket);
  });
  const relayPort = await listen(control);
  const relay = dgram.createSocket("udp4").bind(relayPort, host);
  let clientPort;
  let sent = 0;
  let dropped = 0;
  relay.on("message", (message, { port }) => {
    if (port === serverPort) return relay.send(message, clientPort, host);
    clientPort = port;
    const isHandshake = message.length < 100;
    const count = isHandshake ? 1 : copies(++sent);
    if (count === 0) dropped++;
    for (let i = 0; i < count; i++) relay.send(message, serverPort, host);
  });

  const client = iperf(`-c ${host} -p ${relayPort} -u -l 100 -b 80k -t 2`);
  let report = "";
  client.stdout.on("data", (text) => (report += text));
  await Promise.all([once(client, "close"), serverExit]);
  control.close();
  relay.close();
  const [, summary, lost] = report.match(/((\d+)\/\d+ \(\S+%\)) +receiver/);
  console.log(`  ${name}: ${dropped} of ${sent} dropped, reported as ${summary}`);
  return { dropped, lost: Number(lost) };
}

(async () => {
  console.log("iperf3 3.12, UDP loss at the receiver:");
  const middle = await run("outage in the middle", (n) => (n > 50 && n <= 150 ? 0 : 1));
  const end = await run("outage until the end", (n) => (n > 100 ? 0 : 1));
  const alternate = await run("every other one dropped", (n) => (n % 2 ? 0 : 1));
  const doubled = await run("the same, with the rest duplicated", (n) => (n % 2 ? 0 : 2));
  const counted = [middle, alternate].every(({ lost }) => lost >= 90);
  const hidden = [end, doubled].every(({ dropped, lost }) => dropped >= 90 && lost === 0);
  if (!counted || !hidden) {
    console.log("This has changed: the four runs reported 50%, 0%, 50% and 0%.");
    process.exitCode = 1;
  }
})();
JS
LD_LIBRARY_PATH=$(echo "$folder"/package/usr/lib/*-linux-gnu) node check.cjs
