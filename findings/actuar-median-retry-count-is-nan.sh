#!/usr/bin/env bash
# In the R package actuar 3.3-6, the median of a count that is zero 95% of the time is NaN.
#
# A zero-modified Poisson distribution describes the retries of a request: usually none, otherwise a few. Its median and
# its 90th percentile are 0, as `pzmpois` confirms. `qzmpois` returns NaN for both, with the generic warning "NaNs
# produced". The zero-modified geometric distribution does the same.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-actuar=3.3_6 >/dev/null

cat >check.R <<'R'
p <- c(0.5, 0.9, 0.99)
poisson <- suppressWarnings(actuar::qzmpois(p, lambda = 3, p0 = 0.95))
geometric <- actuar::qzmgeom(p, prob = 0.3, p0 = 0.95)
cat("actuar 3.3-6, p50, p90 and p99 with P(0) =", actuar::pzmpois(0, lambda = 3, p0 = 0.95), "\n")
cat("  qzmpois:", poisson, "\n  qzmgeom:", geometric, "\n")
unchanged <- all(is.nan(poisson[1:2])) && poisson[3] == 4 && all(is.nan(geometric[1:2]))
if (!unchanged) cat("This has changed: the recorded quantiles of qzmpois are NaN, NaN and 4\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# actuar 3.3-6, p50, p90 and p99 with P(0) = 0.95
#   qzmpois: NaN NaN 4
#   qzmgeom: NaN NaN 5
