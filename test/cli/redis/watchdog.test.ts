import { afterEach, expect, it, vi } from "vitest";
import { RedisWatchdog } from "../../../src/cli/redis/connect.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it("reports an unresponsive Redis and its recovery, and times out after a minute", async () => {
  vi.useFakeTimers();
  const said: string[] = [];
  vi.spyOn(process.stderr, "write").mockImplementation((text) => said.push(String(text)) > 0);
  const silence = new RedisWatchdog("redis://there");
  const gone = vi.fn<() => void>();
  void silence.disconnected.then(gone);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(said).toEqual([expect.stringContaining("Redis at redis://there is not responding")]);
  silence.recordResponse();
  expect(said[1]).toContain("is responding again");
  await vi.advanceTimersByTimeAsync(59_000);
  expect(gone).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(2_000);
  expect(gone).toHaveBeenCalled();
  silence.dispose();
});
