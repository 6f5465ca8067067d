import { valuesOf } from "../../base/index.ts";
import type { NodeId } from "../../runtime/index.ts";
import { isSuccess } from "../../metrics/index.ts";
import type { RunView } from "./metric.ts";

/**
 * A logical client request: a single operation in the history, or an update with all of its reads and compare-and-sets.
 */
interface Request {
  readonly client: NodeId;
  readonly endpoint: string | undefined;
  readonly startUs: number;
  /** Undefined while the request is in flight. */
  endUs: number | undefined;
  isSuccess: boolean;
  isDegraded: boolean;
  /** The request's latency breakdown. See `ClientEntry`. */
  spent: readonly number[] | undefined;
}

const requestsOfRun = new WeakMap<RunView, readonly Request[]>();

/**
 * Returns the requests of the clients and time span that `view` selects, ordered by start time.
 *
 * @param time - Whether a request's start time or its end time must be in the time span.
 */
export function requestsOf(view: RunView, time: "startUs" | "endUs" = "startUs"): readonly Request[] {
  const { whole = view, part } = view;
  const all = requestsOfRun.get(whole) ?? joinEntries(whole);
  requestsOfRun.set(whole, all);
  if (part === undefined) return all;
  const { fromUs = 0, toUs = Infinity, clients, endpoint, number } = part;
  const requests = all.filter(
    ({ client, endpoint: called, [time]: us }) =>
      us !== undefined &&
      us >= fromUs &&
      us < toUs &&
      clients?.has(client) !== false &&
      called === (endpoint ?? called),
  );
  return number === undefined ? requests : requests.slice(number - 1, number);
}

function joinEntries({ cluster, operations }: RunView): Request[] {
  const history = valuesOf(cluster.history);
  const updates = new Map<number, Request>();
  const requests: Request[] = [];
  for (const { invokeEntry, completeEntry } of operations) {
    const { node: client, timeUs: startUs, update, endpoint } = history[invokeEntry]!;
    let request = update && updates.get(update.id);
    if (request === undefined) {
      request = {
        client,
        endpoint,
        startUs,
        endUs: undefined,
        isSuccess: false,
        isDegraded: false,
        spent: undefined,
      };
      requests.push(request);
      if (update !== undefined) updates.set(update.id, request);
    }
    const completion = completeEntry < 0 ? undefined : history[completeEntry]!;
    if (completion === undefined || completion.update?.position === "inner") continue;
    request.endUs = completion.timeUs;
    request.isSuccess = isSuccess(completion);
    request.isDegraded = completion.isDegraded === true;
    request.spent = completion.spent;
  }
  return requests;
}
