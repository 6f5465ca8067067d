/**
 * A lease that a replica needs in order to serve (Gray & Cheriton 1989), such as the membership of a storage server or
 * a session with a coordinator. The replica renews it by calling another system, and rejects requests while it has none.
 *
 * Every successful call grants the lease. The model omits exclusivity, revocation and clock drift.
 */
import * as z from "zod";
import {
  callInBackground,
  callPolicy,
  type BackgroundCall,
  type Caller,
  type CallResult,
} from "../rpc/index.ts";
import {
  positiveDuration,
  target,
  type Context,
  type Cooldown,
  type Ineffective,
  type Linked,
} from "../runtime/index.ts";

/** Durations are in microseconds. */
export interface ServingLeaseConfig extends BackgroundCall {
  readonly ttl?: number | undefined;
  readonly renewInterval?: number | undefined;
  readonly retryInterval: number;
}

export const servingLeaseSchema = z
  .strictObject({
    call: target.describe("System or endpoint that grants the lease. The call is a read."),
    ttl: positiveDuration
      .optional()
      .describe(
        "Time for which the lease is valid, from when the successful attempt was sent. Default: unlimited, so that a replica makes the call only when it starts.",
      ),
    renewInterval: positiveDuration
      .optional()
      .describe("With `ttl`: the age of the lease at which it is renewed. Default: a third of `ttl`."),
    retryInterval: positiveDuration
      .prefault("1s")
      .describe("Time from a failed call, including the retries of its policy, until the next call."),
    policy: callPolicy
      .optional()
      .describe(
        "Policy for this call. Default: the service's policy, or for a registry the `failover` preset.",
      ),
  })
  .refine(({ ttl = 0, renewInterval = -1 }) => renewInterval < ttl, {
    message: "`renewInterval` requires a longer `ttl`",
    path: ["renewInterval"],
  });

export interface ServingLease {
  /** Whether the replica has acquired the lease, and has not noticed its expiration yet. */
  isHeld: boolean;
  expiresUs: number;
  /** Whether the latest call has failed, or had no response in time to keep the lease. */
  isFailing: boolean;
  hadFailure: boolean;
  hadCall: boolean;
  expirations: number;
  /** The requests, other than health checks, that were rejected for lack of the lease. */
  rejections: number;
}

/** The part of a program's state that concerns its lease. */
interface LeaseState {
  readonly lease: ServingLease | undefined;
  readonly options: { readonly lease?: ServingLeaseConfig | undefined; readonly linked?: Linked | undefined };
}

interface LeaseHolder extends Caller {
  readonly state: LeaseState;
}

export const LEASE_NOTES = ["lease-expired", "lease-acquired"];

export const LEASE_TIMERS = ["lease-renewal", "lease-expiry"];

/** The handle of a renewal in the RPC client. */
export const RENEWAL_HANDLE = -1;

/**
 * Returns the lease of a process that starts. A replica that is running when the run begins has a lease of a random
 * age, so that the renewals of a fleet are spread evenly. Any other has to acquire one.
 */
export function createServingLease(
  config: ServingLeaseConfig,
  isRestart: boolean,
  ctx: Context,
): ServingLease {
  const lease = {
    isHeld: false,
    expiresUs: -Infinity,
    isFailing: false,
    hadFailure: false,
    hadCall: false,
    expirations: 0,
    rejections: 0,
  };
  if (isRestart) ctx.setTimer("lease-renewal", 0);
  else extend(lease, config, Math.floor(ctx.random() * renewIntervalOf(config)), ctx);
  return lease;
}

/** Handles one of `LEASE_TIMERS`. `edge` is the index of the RPC client's edge for renewals. */
export function onLeaseTimer(holder: LeaseHolder, name: string, edge: number): void {
  const { state, ctx } = holder;
  if (name === "lease-expiry") {
    checkLease(state.lease!, ctx);
    return;
  }
  state.lease!.hadCall = true;
  callInBackground(holder, edge, RENEWAL_HANDLE, state.options.lease!.call, state.options.linked);
}

export function onRenewalEnded({ state, ctx }: LeaseHolder, { call, error }: CallResult): void {
  const [lease, config] = [state.lease!, state.options.lease!];
  const wasHeld = checkLease(lease, ctx);
  const ageUs = ctx.monotonicTime() - call.sentUs;
  lease.isFailing = error !== undefined || ageUs >= (config.ttl ?? Infinity);
  if (lease.isFailing) {
    lease.hadFailure = true;
    ctx.setTimer("lease-renewal", config.retryInterval);
    return;
  }
  extend(lease, config, ageUs, ctx);
  if (!wasHeld) ctx.annotate("lease-acquired", `acquires its lease from ${config.call}`);
}

/** Returns whether the lease is valid, and records its expiration. After a pause, a request can precede the timer. */
export function checkLease(lease: ServingLease, ctx: Context): boolean {
  if (lease.isHeld && ctx.monotonicTime() >= lease.expiresUs) {
    lease.isHeld = false;
    lease.isFailing = true;
    lease.expirations++;
    ctx.annotate("lease-expired", "loses its lease, which it has not renewed in time");
  }
  return lease.isHeld;
}

/** Returns a latent cooldown while a replica serves on a lease that it has failed to renew. */
export function servingLeaseCooldowns({ lease, options }: LeaseState): Cooldown[] {
  return lease?.isHeld === true && lease.isFailing
    ? [{ name: "unrenewed lease", durationUs: options.lease!.ttl!, isLatent: true }]
    : [];
}

export function untriggeredLease({ lease }: LeaseState): Ineffective {
  return {
    lease: lease?.hadCall === false && "never renewed or acquired",
    "lease.retryInterval": lease?.hadFailure === false && "no renewal failed",
  };
}

function extend(lease: ServingLease, config: ServingLeaseConfig, ageUs: number, ctx: Context): void {
  const { ttl = Infinity } = config;
  lease.isHeld = true;
  lease.expiresUs = ctx.monotonicTime() - ageUs + ttl;
  if (ttl === Infinity) return;
  ctx.setTimer("lease-renewal", Math.max(0, renewIntervalOf(config) - ageUs));
  ctx.setTimer("lease-expiry", ttl - ageUs);
}

function renewIntervalOf({ ttl = 0, renewInterval = Math.ceil(ttl / 3) }: ServingLeaseConfig): number {
  return renewInterval;
}
