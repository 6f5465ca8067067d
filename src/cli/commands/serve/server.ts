/** The HTTP server of `lightcone serve`: the web app's static files, and server-sent events for the watched scenario. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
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
 * Sends the scenario and its lesson as server-sent events, now and after each change, until the client disconnects. It
 * compares contents, because `watchFile` misses a change that precedes its first asynchronous `stat`, and `watch` loses
 * a file that an editor saves by renaming.
 */
function streamScenario(file: string, response: ServerResponse): void {
  const read = createScenarioReader(file);
  let sent = "";
  const sendIfChanged = (): void => {
    const data = JSON.stringify(read());
    if (data !== sent) response.write(`data: ${data}\n\n`);
    sent = data;
  };
  response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-store" });
  const timer = setInterval(sendIfChanged, POLL_INTERVAL_MS);
  response.on("close", () => clearInterval(timer));
  sendIfChanged();
}

/**
 * Returns a function that reads the scenario and its lesson. It parses the scenario only when its text has changed, and
 * does not validate it, because the web app reports its errors.
 */
function createScenarioReader(file: string): () => object {
  let parsed: { text: string; lessonPath: unknown } | undefined;
  return () => {
    const bytes = readInput(file);
    const decoded = bytes.ok ? decodeScenarioFile(bytes.value, file) : bytes;
    if (!decoded.ok) return { error: decoded.error.map((error) => formatInputError(error)).join("\n") };
    if (parsed?.text !== decoded.value)
      parsed = { text: decoded.value, lessonPath: dataOf(decoded.value)["lesson"] };
    const { text, lessonPath } = parsed;
    const lesson = typeof lessonPath === "string" ? createLessonReader(file)(lessonPath) : undefined;
    return { file: basename(file), text, lesson };
  };
}
