/**
 * Lets SIGTERM and SIGHUP abort synchronous work. Node can abort a script only at SIGINT, so a thread listens for the other two
 * and raises SIGINT while such a script runs.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";

const isArmed = new Int32Array(new SharedArrayBuffer(4));

// `process.on` delivers no signals to a thread; the deprecated `process.binding` is the only way to receive them there.
const RELAY = `
  const { parentPort, workerData: isArmed } = require("node:worker_threads");
  const { signals } = require("node:os").constants;
  const { Signal } = process.binding("signal_wrap");
  const relay = () => Atomics.exchange(isArmed, 0, 0) === 1 && process.kill(process.pid, "SIGINT");
  for (const number of [signals.SIGTERM, signals.SIGHUP]) {
    const handle = new Signal();
    handle.onsignal = () => setInterval(relay, 20);
    handle.start(number);
  }
  parentPort.postMessage("ready");`;

/** Starts the thread. If Node does not support it, SIGTERM and SIGHUP take effect when the synchronous work ends. */
export async function startSignalRelay(): Promise<void> {
  const thread = new Worker(RELAY, { eval: true, execArgv: ["--no-deprecation"], workerData: isArmed });
  await once(thread, "message").catch(() => undefined);
  thread.unref();
}

/** Sets whether a script that SIGINT aborts is running. */
export function armSignalRelay(armed: boolean): void {
  Atomics.store(isArmed, 0, Number(armed));
}
