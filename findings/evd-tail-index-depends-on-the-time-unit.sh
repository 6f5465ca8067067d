#!/usr/bin/env bash
# In evd 2.3-7.1, the tail index that fpot fits to a set of latencies depends on their unit.
#
# The shape of a generalized Pareto distribution has no unit, so its maximum likelihood estimate is the same for any unit.
# For a sample with shape 0.3, only the fit in milliseconds is correct. In seconds the tail looks exponential, which
# underestimates high percentiles. All three fits report that the optimization was successful.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-evd=2.3_7.1 >/dev/null

cat >check.R <<'R'
library(evd)

milliseconds <- qgpd(ppoints(5000), loc = 0, scale = 1, shape = 0.3)
units <- c(s = 1e-3, ms = 1, us = 1e3)
shapes <- sapply(names(units), function(unit) {
  latencies <- milliseconds * units[[unit]]
  fit <- fpot(latencies, threshold = quantile(latencies, 0.9))
  cat(sprintf("%s: shape %.2f, %s\n", unit, fit$estimate[["shape"]], fit$convergence))
  stopifnot(fit$convergence == "successful")
  fit$estimate[["shape"]]
})
if (abs(shapes[["ms"]] - 0.3) > 0.02 || abs(shapes[["s"]]) > 0.02 || shapes[["us"]] > 0.2)
  stop("This has changed: the shape was 0.3 in milliseconds only.")
R
env/bin/Rscript check.R
# s: shape 0.00, successful
# ms: shape 0.30, successful
# us: shape 0.14, successful
