import { EventEmitter } from "node:events";
import { expect, it } from "vitest";
import { whenThreadExits } from "../../src/cli/execution/threads.ts";

it("reports a thread that exits, unless the pool has already reported its error", async () => {
  const [failing, exiting] = [new EventEmitter(), new EventEmitter()];
  const exited = whenThreadExits({ threads: [failing, exiting] as never });
  failing.emit("error", new Error("out of memory"));
  failing.emit("exit", 1);
  exiting.emit("exit", 7);
  await expect(exited).rejects.toThrow("a worker thread exited with code 7");
});
