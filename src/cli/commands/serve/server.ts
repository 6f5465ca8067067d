/** The HTTP server of `lightcone serve`: the web app's static files, and server-sent events for the watched scenario. */
import { once } from "node:events";
import { existsSync, unwatchFile, watchFile } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, dirname, join } from "node:path";
import sirv from "sirv";
import { err, formatInputError, ok, type InputError, type Result } from "../../../base/index.ts";
import { dataOf, decodeScenarioFile } from "../../../scenario/index.ts";
import { readInput, createLessonReader } from "../../files.ts";

const LOOPBACK = "127.0.0.1";
/**
 * Allowed `Host` headers. Any other name may be a DNS rebinding attack. The port is not checked, so that port
 * forwarding works.
 */
const ALLOWED_HOST = /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/i;
const POLL_INTERVAL_MS = 200;

interface ServerOptions {
  /** The directory of the built web app. */
  readonly root: string;
  readonly port: number;
  /** The scenario file to open and watch. */
  readonly file: string | undefined;
}

interface Server {
  /** The URL to open in a browser. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/** Starts listening on the loopback interface. Fails if the web app is not built or the port is unavailable. */
export async function startServer({ root, port, file }: ServerOptions): Promise<Result<Server, InputError>> {
  if (!existsSync(join(root, "index.html")))
    return err({ file: root, line: 0, column: 0, problem: "the web app is not built; run `npm run build`" });
  // With `dev`, sirv looks files up on each request, so a rebuild needs no restart.
  const serveStatic = sirv(root, { dev: true, etag: true });
  const server = createServer((request, response) => {
    if (!ALLOWED_HOST.test(request.headers.host ?? ""))
      response.writeHead(403).end(`Forbidden: the Host header must be localhost or ${LOOPBACK}.\n`);
    else if (file !== undefined && request.url === "/watch") streamScenario(file, response);
    else serveStatic(request, response);
  });
  try {
    await once(server.listen(port, LOOPBACK), "listening");
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === "EADDRINUSE" ? "is already in use" : `is unavailable (${code ?? message})`;
    return err({
      file: "--port",
      line: 0,
      column: 0,
      problem: `port ${port} ${reason}; choose another port`,
    });
  }
  const origin = `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
  return ok({
    url: file === undefined ? `${origin}/` : `${origin}/?watch=1`,
    async close() {
      server.close().closeAllConnections();
      await once(server, "close");
    },
  });
}

/**
 * Sends the scenario and its lesson as server-sent events, now and after each change, until the client disconnects. The
 * scenario is not validated here, because the web app reports its errors. `watchFile` polls the path rather than the
 * inode, so it survives an editor that saves by renaming.
 */
function streamScenario(file: string, response: ServerResponse): void {
  const watched = new Set<string>();
  const watch = (path: string): void => {
    if (!watched.has(path)) watchFile(path, { interval: POLL_INTERVAL_MS }, send);
    watched.add(path);
  };
  const emit = (data: object): void => void response.write(`data: ${JSON.stringify(data)}\n\n`);
  function send(): void {
    const bytes = readInput(file);
    const text = bytes.ok ? decodeScenarioFile(bytes.value, file) : bytes;
    if (!text.ok) return emit({ error: text.error.map((error) => formatInputError(error)).join("\n") });
    const lessonPath = dataOf(text.value)["lesson"];
    const lesson = typeof lessonPath === "string" ? createLessonReader(file)(lessonPath) : undefined;
    if (lesson !== undefined) watch(join(dirname(file), String(lessonPath)));
    emit({ file: basename(file), text: text.value, lesson });
  }
  response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-store" });
  response.on("close", () => {
    for (const path of watched) unwatchFile(path, send);
  });
  watch(file);
  send();
}
