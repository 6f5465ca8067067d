#!/usr/bin/env bash
# In DiceDesign 1.10, replications of a Latin hypercube design are identical unless each has its own seed argument.
#
# By default, lhsDesign seeds the global random number generator from the clock, in whole seconds. Calls within one second
# return the same design, so the variance between replications is 0. An earlier set.seed does not make a design reproducible.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-dicedesign=1.10 >/dev/null

cat >check.R <<'R'
library(DiceDesign)

distinct <- length(unique(replicate(20, lhsDesign(10, 3)$design, simplify = FALSE)))
seeded <- function() {
  set.seed(1)
  lhsDesign(10, 3)$design
}
first <- seeded()
Sys.sleep(1.5)
reproducible <- identical(first, seeded())
# The 20 calls may straddle the start of a second.
cat("at most 2 of 20 replications are distinct:", distinct <= 2, "\n")
cat("set.seed reproduces a design:", reproducible, "\n")
if (distinct > 2 || reproducible) stop("This has changed: the design depended only on the current second.")
R
env/bin/Rscript check.R
# at most 2 of 20 replications are distinct: TRUE
# set.seed reproduces a design: FALSE
