#!/usr/bin/env bash
# In outliers 0.15, the two-sided Grubbs test reflects a doubled p-value above 1 back toward 0.
#
# Thirty evenly spaced latencies have no outlier. The one-sided test gives p = 1, and the two-sided test gives p = 0.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-outliers=0.15 >/dev/null

cat >check.R <<'R'
library(outliers)

latencies <- 101:130
one <- grubbs.test(latencies)$p.value
two <- grubbs.test(latencies, two.sided = TRUE)$p.value
cat("one-sided:", one, "two-sided:", two, "\n")
if (one != 1 || two != 0) stop("This has changed: the p-values were 1 and 0.")
R
env/bin/Rscript check.R
# one-sided: 1 two-sided: 0
