import type { CDPSession, Page } from "playwright-core";

export interface Heaps {
  /** Bytes in use after garbage collection, including buffers. */
  readonly page: number;
  /** Total bytes in use across all workers. */
  readonly workers: number;
}

/** Returns the heap usage of a page and its workers, using the Chrome DevTools Protocol. */
export async function heapsOf(page: Page): Promise<Heaps> {
  const session = await page.context().newCDPSession(page);
  const workers: string[] = [];
  session.on("Target.attachedToTarget", ({ sessionId, targetInfo }) => {
    if (targetInfo.type === "worker") workers.push(sessionId);
  });
  await session.send("Target.setAutoAttach", {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });
  const own = await usedBytes((method) => session.send(method));
  let others = 0;
  for (const worker of workers) others += await usedBytes((method) => sendTo(session, worker, method));
  await session.detach();
  return { page: own, workers: others };
}

type Method = "HeapProfiler.collectGarbage" | "Runtime.getHeapUsage";

async function usedBytes(send: (method: Method) => Promise<unknown>): Promise<number> {
  for (let round = 0; round < 3; round++) await send("HeapProfiler.collectGarbage");
  const { usedSize, backingStorageSize = 0 } = (await send("Runtime.getHeapUsage")) as {
    usedSize: number;
    backingStorageSize?: number;
  };
  return usedSize + backingStorageSize;
}

let nextId = 1;

/** Sends a command to a worker through the page's CDP session. */
function sendTo(session: CDPSession, sessionId: string, method: Method): Promise<unknown> {
  const id = nextId++;
  return new Promise((resolve, reject) => {
    const onMessage = (event: { sessionId: string; message: string }): void => {
      const response = JSON.parse(event.message) as { id: number; result?: unknown; error?: unknown };
      if (event.sessionId !== sessionId || response.id !== id) return;
      session.off("Target.receivedMessageFromTarget", onMessage);
      if (response.error === undefined) resolve(response.result);
      else reject(new Error(`${method}: ${JSON.stringify(response.error)}`));
    };
    session.on("Target.receivedMessageFromTarget", onMessage);
    session
      .send("Target.sendMessageToTarget", { sessionId, message: JSON.stringify({ id, method }) })
      .catch(reject);
  });
}
