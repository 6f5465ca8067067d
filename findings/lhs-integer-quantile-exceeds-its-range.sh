#!/usr/bin/env bash
# In lhs 1.2.1, qinteger maps a probability of 1 to an integer above the requested range.
#
# A design that includes the corners of the unit cube therefore gets 6 replicas for a range of 1 to 5.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-lhs=1.2.1 >/dev/null

cat >check.R <<'R'
library(lhs)

replicas <- qinteger(c(0, 0.25, 0.5, 0.75, 1), 1, 5)
cat("replicas:", replicas, "\n")
if (!identical(as.numeric(replicas), c(1, 2, 3, 4, 6))) stop("This has changed: the last value was 6.")
R
env/bin/Rscript check.R
# replicas: 1 2 3 4 6
