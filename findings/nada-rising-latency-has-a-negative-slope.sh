#!/usr/bin/env bash
# In the R package NADA 1.6-1.2, the sign of the Akritas-Theil-Sen trend line depends on the units of the data.
#
# Latency is sampled once a minute for an hour. It rises by 1 ms per minute, with one spike of 50 ms. The guess was that
# `cenken` finds the same slope in any units. With latency in milliseconds and time in minutes, it finds 1 ms per minute. With
# latency in seconds and time in milliseconds, it finds the equivalent of -2.1 ms per minute, next to a Kendall's tau of +0.95.
# Its bisection stops at an absolute tolerance of 1e-7, which exceeds the true slope in those units. Rounding then decides
# the result: converting to seconds by multiplying by 0.001 instead of dividing by 1,000 gives 4.1 ms per minute.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-nada=1.6_1.2 >/dev/null

cat >check.R <<'CHECK'
suppressMessages(library(NADA))
minute <- 1:60
latency <- 100 + minute + 50 * (minute == 20)
trend <- function(values, times, to_ms_per_minute) {
  fit <- cenken(values, rep(FALSE, 60), times)
  sprintf("%.1f (tau %.2f)", fit$slope * to_ms_per_minute, fit$tau)
}
seen <- c(trend(latency, minute, 1), trend(latency / 1000, minute * 60000, 6e7), trend(latency * 0.001, minute * 60000, 6e7))
cat(sprintf("NADA 1.6-1.2: ms per minute: original %s, divided %s, multiplied %s\n", seen[1], seen[2], seen[3]))
stopifnot(seen == c("1.0 (tau 0.95)", "-2.1 (tau 0.95)", "4.1 (tau 0.95)"))
CHECK
env/bin/Rscript check.R
# Observed output:
# NADA 1.6-1.2: ms per minute: original 1.0 (tau 0.95), divided -2.1 (tau 0.95), multiplied 4.1 (tau 0.95)
