import type { LinkFrame, NodeStatus } from "../../../session/index.ts";
import { formatWordList } from "../../shared/format/list.ts";
import { formatTimestamp } from "../../shared/format/time.ts";
import {
  clockForm,
  cutForm,
  delayForm,
  diskForm,
  lossyLinkForm,
  messageYaml,
  outageForm,
  slowLinkForm,
  slowNodeForm,
  type FaultForm,
  type MessageNames,
} from "./fault-forms.ts";
import { operationForm } from "./operation-form.ts";
import type { FaultTarget } from "./fault-menu-store.ts";

/**
 * A menu item that either adds an entry to the scenario's `faults` list or opens a form for more input. The entry is
 * scheduled at `atUs`, or at the playhead by default.
 */
export type FaultChoice = {
  readonly label: string;
  /** Full label for use outside the menu's context. Default: `label`. */
  readonly whole?: string;
} & ({ readonly yaml: string; readonly atUs?: number } | { readonly form: FaultForm });

export const fullFaultLabel = ({ label, whole }: FaultChoice): string => whole ?? label;

type Condition = LinkFrame["kind"];

/** Returns the faults for a node, given its status and the active network conditions. */
export function nodeFaults(
  name: string,
  status: NodeStatus,
  inForce: ReadonlySet<Condition>,
  atUs: number,
): FaultChoice[][] {
  const life: FaultChoice[] =
    status === "down"
      ? [{ label: "Restart", whole: `Restart ${name}`, yaml: `restart: ${name}` }]
      : [
          { label: "Crash", whole: `Crash ${name}`, yaml: `crash: ${name}` },
          status === "paused"
            ? { label: "Resume", whole: `Resume ${name}`, yaml: `resume: ${name}` }
            : { label: "Pause", whole: `Pause ${name}`, yaml: `pause: ${name}` },
          {
            label: "Isolate from all others",
            whole: `Isolate ${name} from all others`,
            yaml: `isolate: ${name}`,
          },
          {
            label: "For a while…",
            whole: `Pause, crash or isolate ${name} for a while…`,
            form: outageForm(name, atUs),
          },
        ];
  const slow: FaultChoice[] = [
    { label: "Slow its CPU…", whole: `Slow ${name}'s CPU…`, form: slowNodeForm(name, atUs) },
    { label: "Disk fault…", whole: `Disk fault on ${name}: stall, lose writes…`, form: diskForm(name, atUs) },
    {
      label: "Step its clock…",
      whole: `Step ${name}'s clock, or let it drift…`,
      form: clockForm(name, atUs),
    },
  ];
  return [life, healChoices(inForce, inForce), slow].filter((group) => group.length > 0);
}

/**
 * Returns the faults for a whole system.
 *
 * @param others - Systems and client groups that it can be partitioned from.
 */
export function systemFaults(
  name: string,
  others: readonly string[],
  hasRoles: boolean,
  atUs: number,
): FaultChoice[][] {
  const leader: FaultChoice[] = [
    { label: "Crash its leader", whole: `Crash the leader of ${name}`, yaml: `crash: ${name}.leader` },
    { label: "Pause its leader", whole: `Pause the leader of ${name}`, yaml: `pause: ${name}.leader` },
    {
      label: "Isolate its leader",
      whole: `Isolate the leader of ${name}`,
      yaml: `isolate: ${name}.leader`,
    },
  ];
  const whole: FaultChoice[] = [
    { label: "Crash all of it", whole: `Crash all of ${name}`, yaml: `crash: ${name}` },
    { label: "Restart all of it", whole: `Restart all of ${name}`, yaml: `restart: ${name}` },
    {
      label: "All of it, for a while…",
      whole: `Pause, crash or isolate all of ${name} for a while…`,
      form: outageForm(name, atUs),
    },
  ];
  const apart = others.map((other): FaultChoice => ({
    label: `Partition from ${other}`,
    whole: `Partition ${name} from ${other}`,
    yaml: `partition: [[${name}], [${other}]]`,
  }));
  return [hasRoles ? leader : [], whole, apart].filter((group) => group.length > 0);
}

/** Returns the admin commands for a leader. */
export function leaderCommands(name: string, others: readonly string[]): FaultChoice[] {
  return others.map((other) => ({
    label: `Transfer leadership to ${other}`,
    whole: `Transfer leadership from ${name} to ${other}`,
    yaml: `{ admin: ${name}, command: transfer-leadership, target: ${other} }`,
  }));
}

/** Fault plan entries that heal network conditions. Each applies to the whole network. */
const HEAL_ENTRIES: readonly {
  readonly yaml: string;
  readonly labels: readonly (readonly [Condition, string])[];
  readonly label: (words: string) => string;
}[] = [
  {
    yaml: "heal: partitions",
    labels: [
      ["cut", "cuts"],
      ["partition", "partitions"],
    ],
    label: (words) => `Heal ${words}`,
  },
  {
    yaml: "heal: links",
    labels: [
      ["slow-link", "slow"],
      ["packet-loss", "lossy"],
      ["duplicate", "duplicating"],
      ["reorder", "reordering"],
    ],
    label: (words) => `Heal ${words} links`,
  },
];

/**
 * Returns the menu items that heal any of the network conditions in `local`. Healing applies to the whole network, so
 * each label lists every condition in `active` that the item heals.
 */
function healChoices(here: ReadonlySet<Condition>, inForce: ReadonlySet<Condition>): FaultChoice[] {
  return HEAL_ENTRIES.filter(({ labels }) => labels.some(([kind]) => here.has(kind))).map(
    ({ yaml, labels, label }) => {
      const lifted = labels.filter(([kind]) => inForce.has(kind)).map(([, word]) => word);
      return { label: label(formatWordList(lifted)), yaml };
    },
  );
}

/**
 * Returns the faults for both directions of a link.
 *
 * @param local - Conditions active on this link.
 * @param active - Conditions active anywhere in the network.
 */
export function linkFaults(
  from: string,
  to: string,
  atUs: number,
  here: ReadonlySet<Condition>,
  inForce: ReadonlySet<Condition>,
): FaultChoice[][] {
  const both = (one: (a: string, b: string) => FaultChoice): FaultChoice[] => [one(from, to), one(to, from)];
  return [
    [
      ...both((a, b) => ({ label: `Cut ${a} to ${b}`, yaml: `cut: [${a}, ${b}]` })),
      { label: "Cut for a while…", whole: `Cut ${from} – ${to} for a while…`, form: cutForm(from, to, atUs) },
    ],
    [
      { label: "Slow…", whole: `Slow ${from} – ${to}…`, form: slowLinkForm(from, to, atUs) },
      {
        label: "Lose, duplicate, reorder…",
        whole: `Lose, duplicate, reorder messages ${from} – ${to}…`,
        form: lossyLinkForm(from, to, atUs),
      },
    ],
    healChoices(here, inForce),
  ].filter((group) => group.length > 0);
}

/**
 * Returns the faults for one in-flight message. They are scheduled at the playhead, but at least 1 µs after the message
 * was sent.
 */
export function messageFaults(message: MessageNames, nowUs: number): FaultChoice[][] {
  const atUs = Math.max(nowUs, message.sentUs + 1);
  return [
    [
      {
        label: "Drop this message",
        whole: `Drop ${formatMessage(message)}`,
        yaml: messageYaml("drop-message", message),
        atUs,
      },
      {
        label: "Delay this message…",
        whole: `Delay ${formatMessage(message)}…`,
        form: delayForm(message, atUs),
      },
    ],
  ];
}

function formatMessage({ type, from, to, sentUs }: MessageNames): string {
  return `${type} ${from} to ${to}, sent at ${formatTimestamp(sentUs)}`;
}

/** Returns the menu item for issuing an operation in addition to the client's workload. */
export function clientFaults(name: string, key: string, atUs: number, kind: string): FaultChoice[][] {
  const form = operationForm(name, key, atUs, kind);
  if (form === undefined) return [];
  return [[{ label: "Issue an operation…", whole: `${name} issues an operation…`, form }]];
}

export function formatFaultTarget(target: FaultTarget, names: readonly string[]): string {
  if (target.kind === "node") return names[target.node] ?? "";
  if (target.kind === "system") return target.name;
  if (target.kind === "fault") return "";
  return `${names[target.from]} ${target.kind === "link" ? "–" : "to"} ${names[target.to]}`;
}
