import * as z from "zod";
import { findPreset, type Versioned } from "../../rpc/index.ts";
import { queuePresetFields, type QueuePresetOptions } from "./preset-fields.ts";

/** The default behavior of a real message broker, expressed as scenario options. */
export interface QueuePreset extends Versioned {
  readonly server: string;
  readonly options: QueuePresetOptions;
}

export const QUEUE_PRESETS: Readonly<Record<string, QueuePreset>> = {
  // RabbitMQ detects a dead consumer when its connection closes or, failing that, when heartbeats time out after a
  // minute.
  rabbitmq: {
    server: "RabbitMQ, a quorum queue",
    versions: ["3.10.8"],
    options: {
      visibilityTimeout: "60s",
      requeue: { rejected: "tail", expired: "head" },
      lateAck: "rejected",
    },
  },
  beanstalkd: {
    server: "beanstalkd",
    versions: ["1.12"],
    options: { visibilityTimeout: "60s", requeue: "original", lateAck: "rejected" },
  },
  bullmq: {
    server: "BullMQ",
    versions: ["6.7.12"],
    options: {
      visibilityTimeout: "30s",
      requeue: { rejected: "tail", expired: "head" },
      lateAck: "rejected",
      maxDeliveries: 1,
      maxStalledCount: 2,
    },
  },
  jetstream: {
    server: "NATS JetStream, a work queue",
    versions: ["2.9.10"],
    options: { visibilityTimeout: "30s", requeue: "head", lateAck: "accepted" },
  },
};

const presetOptions = z.strictObject(queuePresetFields);

/** Resolves a preset name such as `rabbitmq` or `rabbitmq@3.10` to its settings. */
export const queuePresetSchema = z.string().transform((presetName, context) => {
  const preset = findPreset(QUEUE_PRESETS, presetName);
  if ("options" in preset) return presetOptions.parse(preset.options);
  const { problem, found, accepted } = preset;
  context.addIssue({ code: "custom", message: problem, params: { found, accepted, names: accepted } });
  return z.NEVER;
});
