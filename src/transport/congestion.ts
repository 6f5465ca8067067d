/**
 * The congestion window of one direction of a connection: slow start and Reno (RFC 5681), and CUBIC (RFC 9438).
 * Windows are in bytes, and times in microseconds. The model omits HyStart, pacing and ECN.
 */
import { clamp, pow } from "../base/index.ts";
import type { TransportOptions } from "./options.ts";

export interface CongestionWindow {
  cwnd: number;
  ssthresh: number;
  /** CUBIC's W_max, the window at the plateau of its curve. */
  maxWindow: number;
  /** The time at which the curve reaches `maxWindow`. Undefined until congestion avoidance begins. */
  plateauUs: number | undefined;
  /** CUBIC's W_est, the window that Reno would have. */
  renoWindow: number;
  lastAckUs: number;
}

/** CUBIC's constants C, in segments per second cubed, and β. */
const C = 0.4;
const BETA = 0.7;

export function createWindow({ initialWindowBytes: cwnd }: TransportOptions): CongestionWindow {
  return { cwnd, ssthresh: Infinity, maxWindow: 0, plateauUs: undefined, renoWindow: 0, lastAckUs: 0 };
}

/** Grows the window for acknowledged bytes. A sender that does not use its window passes 0 (RFC 7661). */
export function growWindow(
  window: CongestionWindow,
  options: TransportOptions,
  bytes: number,
  nowUs: number,
  rttUs: number,
): void {
  const { cwnd, ssthresh, lastAckUs } = window;
  const { segmentBytes } = options;
  window.lastAckUs = nowUs;
  if (bytes === 0) {
    // RFC 9438, section 5.8: the curve does not advance while the application limits the rate.
    if (window.plateauUs !== undefined) window.plateauUs += nowUs - lastAckUs;
  } else if (cwnd < ssthresh) window.cwnd = Math.min(cwnd + bytes, ssthresh);
  else if (options.congestion === "reno") window.cwnd += (segmentBytes * bytes) / cwnd;
  else {
    if (window.plateauUs === undefined) {
      window.maxWindow = Math.max(window.maxWindow, cwnd);
      window.renoWindow = cwnd;
      window.plateauUs = nowUs - rttUs + 1e6 * pow((window.maxWindow - cwnd) / segmentBytes / C, 1 / 3);
    }
    const t = (nowUs - window.plateauUs) / 1e6;
    const target = clamp(window.maxWindow + C * t * t * t * segmentBytes, cwnd, 1.5 * cwnd);
    const alpha = window.renoWindow < window.maxWindow ? (3 * (1 - BETA)) / (1 + BETA) : 1;
    window.renoWindow += (alpha * segmentBytes * bytes) / cwnd;
    window.cwnd = Math.max(cwnd + (target - cwnd) * Math.min(1, bytes / cwnd), window.renoWindow);
  }
}

/** Reduces the window after a loss. Returns true if the conditions of CUBIC's fast convergence are met. */
export function reduceWindow(window: CongestionWindow, options: TransportOptions): boolean {
  const { cwnd, maxWindow } = window;
  const isConverging = cwnd < maxWindow;
  window.maxWindow = isConverging && options.fastConvergence ? (cwnd * (1 + BETA)) / 2 : cwnd;
  window.ssthresh = Math.max(cwnd * (options.congestion === "reno" ? 0.5 : BETA), 2 * options.segmentBytes);
  window.cwnd = Math.min(cwnd, window.ssthresh);
  window.plateauUs = undefined;
  return isConverging;
}

/** Halves the window once per retransmission timeout of an idle period, down to the initial window, as Linux does. */
export function decayWindow(window: CongestionWindow, options: TransportOptions, timeouts: number): void {
  window.ssthresh = Math.max(window.ssthresh, 0.75 * window.cwnd);
  window.cwnd = Math.max(options.initialWindowBytes, window.cwnd / (1 << Math.min(timeouts, 30)));
  window.plateauUs = undefined;
}
