import { expect, it } from "vitest";
import { Cancellation } from "../../src/cli/cancellation.ts";

it.each(["SIGINT", "SIGTERM"] as const)(
  "%s cancels the work instead of terminating the process, until the listeners are removed",
  async (signal) => {
    const before = process.listenerCount(signal);
    const ending = new Cancellation();
    expect(ending.why).toBeUndefined();
    process.emit(signal);
    await ending.whenCanceled;
    expect(ending.why).toBe("interrupted");
    ending.dispose();
    expect(process.listenerCount(signal)).toBe(before);
  },
);
