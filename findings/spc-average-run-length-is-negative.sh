#!/usr/bin/env bash
# In the R package spc 0.6.7, an EWMA chart with a smoothing weight of 0.01 has a negative average run length.
#
# The guess was that a run length is at least 1 and close to the exact value. For three-sigma limits on an unchanged process
# and the default of 40 quadrature nodes, `xewma.arl` gives 842 samples between false alarms for a weight of 0.1, -1,535 for
# 0.01, and 15 for 0.005, without a warning. With 400 nodes, it gives 842, 5,286, and 9,925.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq r-cran-spc=1:0.6.7-1 2>/dev/null
dpkg-deb -x r-cran-spc_*.deb package
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 >/dev/null

cat >check.R <<'CHECK'
library(spc, lib.loc = "package/usr/lib/R/site-library")
options(warn = 2) # A warning fails the check.
run_lengths <- function(...) {
  toString(round(sapply(c(0.1, 0.01, 0.005), function(weight) xewma.arl(weight, 3, mu = 0, sided = "two", ...))))
}
seen <- c(run_lengths(), run_lengths(r = 400))
cat(sprintf("spc 0.6.7: default nodes: %s; 400 nodes: %s\n", seen[1], seen[2]))
stopifnot(seen == c("842, -1535, 15", "842, 5286, 9925"))
CHECK
env/bin/Rscript check.R
# Observed output:
# spc 0.6.7: default nodes: 842, -1535, 15; 400 nodes: 842, 5286, 9925
