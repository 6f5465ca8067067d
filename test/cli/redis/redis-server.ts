import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { Redis } from "ioredis";

/** A real Redis server on its own port, which tests can kill and restart. */
export class RedisServer {
  readonly url: string;
  readonly #words: readonly string[];
  #process: ChildProcess | undefined;

  private constructor(port: number, folder: string) {
    this.url = `redis://127.0.0.1:${port}`;
    const keeping = ["--dir", folder, "--save", "", "--appendonly", "yes", "--appendfsync", "everysec"];
    this.#words = ["--port", String(port), "--bind", "127.0.0.1", ...keeping];
  }

  /** Starts a server that persists its data in `folder`. */
  static async start(folder: string): Promise<RedisServer> {
    const server = new RedisServer(await findPort(), folder);
    await server.restart();
    return server;
  }

  /** Starts the server process and waits until it responds. */
  async restart(): Promise<void> {
    this.#process = spawn("redis-server", this.#words, { stdio: "ignore" });
    await this.withClient((redis) => redis.ping());
  }

  async kill(): Promise<void> {
    const process = this.#process;
    if (process === undefined || process.exitCode !== null || process.signalCode !== null) return;
    process.kill("SIGKILL");
    await once(process, "exit");
  }

  async withClient<Answer>(question: (redis: Redis) => Promise<Answer>): Promise<Answer> {
    const redis = new Redis(this.url, { maxRetriesPerRequest: null, retryStrategy: () => 50 });
    redis.on("error", () => undefined);
    try {
      return await question(redis);
    } finally {
      redis.disconnect();
    }
  }
}

async function findPort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
}
