#!/usr/bin/env bash
# In ineq 0.2-13, the Theil index leaves out zeros, although its manual accepts them.
#
# Four servers of which one takes all the load get 0, the value of a perfect balance. The index is log(4), its maximum.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-ineq=0.2_13 >/dev/null

cat >check.R <<'R'
library(ineq)

index <- c(even = Theil(c(25, 25, 25, 25)), skewed = Theil(c(1, 1, 1, 97)), single = Theil(c(0, 0, 0, 100)))
cat(sprintf("%s: %.2f\n", names(index), index), sep = "")
if (index[["single"]] != 0 || index[["skewed"]] < 1) stop("This has changed: a single loaded server had the index 0.")
R
env/bin/Rscript check.R
# even: 0.00
# skewed: 1.22
# single: 0.00
