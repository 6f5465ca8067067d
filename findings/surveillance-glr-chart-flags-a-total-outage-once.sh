#!/usr/bin/env bash
# In the R package surveillance 1.26.1, the Poisson GLR chart for decreases treats a total outage as milder than a partial one.
#
# Throughput is expected to be 50 per interval and drops after interval 10. If it drops to 1, `glrpois` raises an alarm in all ten
# remaining intervals, with a statistic of 45.1. If it drops to 0, only the first interval has an alarm, with a statistic of 15.3,
# and the statistic is 0 for the rest of the outage.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-surveillance=1.26.1 >/dev/null

cat >check.R <<'CHECK'
suppressMessages(library(surveillance))
describe <- function(level) {
  counts <- sts(observed = c(rep(50, 10), rep(level, 10)))
  chart <- glrpois(counts, control = list(range = 1:20, mu0 = rep(50, 20), dir = "dec", ret = "value"))
  sprintf("%d alarms, statistic %.1f then %.1f", sum(alarms(chart)), upperbound(chart)[11], upperbound(chart)[20])
}
seen <- c(describe(1), describe(0))
cat(sprintf("surveillance 1.26.1: drop to 1: %s; drop to 0: %s\n", seen[1], seen[2]))
stopifnot(seen == c("10 alarms, statistic 45.1 then 45.1", "1 alarms, statistic 15.3 then 0.0"))
CHECK
env/bin/Rscript check.R
# Observed output:
# surveillance 1.26.1: drop to 1: 10 alarms, statistic 45.1 then 45.1; drop to 0: 1 alarms, statistic 15.3 then 0.0
