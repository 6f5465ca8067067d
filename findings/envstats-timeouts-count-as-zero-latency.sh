#!/usr/bin/env bash
# In the R package EnvStats 3.1.0, the default Kaplan-Meier mean counts the largest right-censored values as zero.
#
# Four requests take 100 to 400 ms, and six time out at 1,000 ms, so the mean is at least 700 ms. `enparCensored` gives
# 100 ms, the latency of the fastest request, with a 95% interval that ends at 184 ms and no warning. The manual says only
# that the estimate is biased low; `restricted = TRUE` gives 700 ms.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-envstats=3.1.0 >/dev/null

cat >check.R <<'CHECK'
latency <- c(100, 200, 300, 400, rep(1000, 6))
estimate <- function(...) EnvStats::enparCensored(latency, latency == 1000, censoring.side = "right", ...)
default <- estimate(ci = TRUE)
seen <- round(c(default$parameters[["mean"]], default$interval$limits[["UCL"]], estimate(restricted = TRUE)$parameters[["mean"]]))
cat(sprintf("EnvStats 3.1.0: mean %d ms, upper limit %d ms, restricted mean %d ms\n", seen[1], seen[2], seen[3]))
stopifnot(seen == c(100, 184, 700))
CHECK
env/bin/Rscript check.R
# Observed output:
# EnvStats 3.1.0: mean 100 ms, upper limit 184 ms, restricted mean 700 ms
