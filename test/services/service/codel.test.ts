import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { createCodel, shouldShed, onEmptyQueue } from "../../../src/services/service/shedding.ts";
import { SeededRandom } from "../../rpc/policy/library-clock.ts";
import { runOf } from "../harness.ts";

const policy = { targetUs: 5_000, intervalUs: 100_000 };

/**
 * Reference implementation of RFC 8289, sections 5.5 and 5.6, over a list of arrival times. Each packet is a request.
 */
class Rfc8289 {
  readonly packets: number[] = [];
  readonly dropped: number[] = [];
  firstAboveTime = 0;
  dropNext = 0;
  count = 0;
  lastCount = 0;
  dropping = false;

  dequeue(now: number): number | undefined {
    let [packet, okToDrop] = this.doDequeue(now);
    if (this.dropping) {
      if (!okToDrop) this.dropping = false;
      while (now >= this.dropNext && this.dropping) {
        this.dropped.push(packet!);
        this.count++;
        [packet, okToDrop] = this.doDequeue(now);
        if (okToDrop) this.dropNext = this.controlLaw(this.dropNext);
        else this.dropping = false;
      }
    } else if (okToDrop) {
      this.dropped.push(packet!);
      [packet] = this.doDequeue(now);
      this.dropping = true;
      const delta = this.count - this.lastCount;
      this.count = delta > 1 && now - this.dropNext < 16 * policy.intervalUs ? delta : 1;
      this.dropNext = this.controlLaw(now);
      this.lastCount = this.count;
    }
    return packet;
  }

  doDequeue(now: number): [number | undefined, boolean] {
    const packet = this.packets.shift();
    if (packet === undefined || now - packet < policy.targetUs || this.packets.length <= 1) {
      this.firstAboveTime = 0;
    } else if (this.firstAboveTime === 0) {
      this.firstAboveTime = now + policy.intervalUs;
    } else {
      return [packet, now >= this.firstAboveTime];
    }
    return [packet, false];
  }

  controlLaw(time: number): number {
    return time + policy.intervalUs / Math.sqrt(this.count);
  }
}

describe("CoDel", () => {
  it("sheds the same requests as the pseudocode of RFC 8289", () => {
    let shed = 0;
    for (let run = 0; run < 10; run++) {
      const drawn = new SeededRandom(`codel ${run}`);
      const rfc = new Rfc8289();
      const codel = createCodel();
      const queue: number[] = [];
      const dropped: number[] = [];
      let gaps = [700, 900];
      for (let now = 1, next = 1; now < 6_000_000; now += drawn.oneOf([800, 1_000, 1_200])) {
        if (drawn.next() < 0.001) gaps = drawn.oneOf([[500, 900], [900, 1_000], [990], [1_500]]);
        for (; next <= now; next += drawn.oneOf(gaps)) {
          queue.push(next);
          rfc.packets.push(next);
        }
        const expected = rfc.dequeue(now);
        let taken = queue.shift();
        while (taken !== undefined && shouldShed(codel, policy, now - taken, queue.length, now)) {
          dropped.push(taken);
          taken = queue.shift();
        }
        if (taken === undefined) onEmptyQueue(codel);
        if (taken !== expected) expect([run, now, taken]).toEqual([run, now, expected]);
      }
      expect([run, dropped]).toEqual([run, rfc.dropped]);
      shed += rfc.dropped.length;
    }
    expect(shed).toBeGreaterThan(300);
  });

  it("sheds 100, 170.7, 228.4, 278.5 and 323.2 ms after the first drop while the delay stays above the target", () => {
    const clients =
      "people: { calls: s, rate: 12000/s, policy: { preset: failover, retry: { maxAttempts: 1 } }, mix: { read: 100 } }";
    const { cluster } = runOf("s: { serviceTime: 200us, loadShedding: codel }", clients, "", "700ms");
    const [first, ...others] = valuesOf(cluster.history)
      .filter(({ error }) => error === "rejected")
      .map(({ timeUs }) => timeUs);
    // Each drop occurs at the next dequeue, and there is one every 200 µs.
    const laws = [100, 170.7, 228.4, 278.5, 323.2].map((ms) => Math.ceil((first! + ms * 1_000) / 200) * 200);
    const nearest = others.slice(0, laws.length).map((us, index) => Math.abs(us - laws[index]!));
    expect(Math.max(...nearest)).toBeLessThanOrEqual(200);
    expect(others.length).toBeGreaterThan(5);
  });
});
