import { formatTime } from "../../../../base/index.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import type { LabelVariants } from "../graph/pack-labels.ts";
import type { SampledFact } from "./load-labels.ts";
import type { StreamLoad } from "../../../../session/index.ts";

export function formatStreamLabels({ lag, ageUs, redelivered, lost }: StreamLoad): readonly LabelVariants[] {
  const [lagText, redeliveredText, lostText] = [lag, redelivered, lost].map(formatMean);
  const age = formatTime(ageUs);
  return [
    lag < 0.5 ? ["no lag"] : [`${lagText} behind`],
    lag < 0.5 ? [] : [`oldest: ${age}`, `age ${age}`],
    redelivered === 0 ? [] : [`${redeliveredText} redelivered`, `${redeliveredText} again`],
    lost < 0.5 ? [] : [`${lostText} lost`],
  ];
}

export function streamFacts(now: StreamLoad): readonly SampledFact[] {
  const rate = (value: number): string => `${formatMean(value)}/s`;
  return [
    { label: "lag", isGauge: true, value: formatInteger(now.lag), isLong: true },
    {
      label: "oldest message age",
      isGauge: true,
      value: now.lag > 0 ? formatTime(now.ageUs) : "–",
      isLong: true,
    },
    { label: "arrivals", value: rate(now.arrived) },
    { label: "processed", value: rate(now.processed) },
    { label: "redelivered", value: rate(now.redelivered) },
    { label: "lost", value: formatInteger(now.lost) },
    { label: "rebalances so far", value: formatInteger(now.rebalances), isLong: true },
  ];
}
