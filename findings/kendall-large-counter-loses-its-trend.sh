#!/usr/bin/env bash
# In the R package Kendall 2.2.2, adding a constant to a series changes its rank correlation.
#
# Kendall's tau depends only on order, so every strictly decreasing series has tau = -1. `MannKendall` passes the data to
# Fortran in single precision, where neighboring values of a large counter, offset or Unix timestamp become ties. There is
# no warning until all values are tied. It then prints an error code and returns tau = +1.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-kendall=2.2.2 >/dev/null

cat >check.R <<'R'
cat("Kendall 2.2.2, tau of a constant plus 50, 49, ..., 1:\n")
found <- character()
for (constant in c(0, 1e9, 1.8e9)) {
  series <- constant + 50:1
  found <- c(found, sprintf("%.3f", Kendall::MannKendall(series)$tau))
  cat(sprintf("  %.0f: MannKendall %s, cor %.3f\n", constant, tail(found, 1), cor(1:50, series, method = "kendall")))
}
recorded <- c("-1.000", "-0.686", "1.000")
unchanged <- identical(found, recorded)
if (!unchanged) cat("This has changed: the recorded values are", recorded, "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# Kendall 2.2.2, tau of a constant plus 50, 49, ..., 1:
#   0: MannKendall -1.000, cor -1.000
#   1000000000: MannKendall -0.686, cor -1.000
# WARNING: Error exit, tauk2. IFAULT =  12
#   1800000000: MannKendall 1.000, cor -1.000
