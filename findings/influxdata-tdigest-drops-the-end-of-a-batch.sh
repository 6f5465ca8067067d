#!/usr/bin/env bash
# In influxdata/tdigest at commit a7d76c6 (2018, as packaged by Debian), `AddCentroidList` silently drops the end of a large batch.
#
# Guess, from reading the source: values that do not fit in the buffer are lost. It held.
#
# The method fills the buffer, which holds 8,000 values by default, but the digest only empties a buffer that exceeds this size. The method
# then skips the remaining values. For 8,000 requests of 10 ms followed by 2,000 of 1,000 ms, the p99 is 1,000 ms if they are added one at a
# time, and 10 ms if they are added as one list. Later versions were not tested.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq golang-github-influxdata-tdigest-dev=0.0~git20180711.a7d76c6-1.1 2>/dev/null
dpkg-deb -x golang-*.deb package
go=$(command -v go || true)
if [ -z "$go" ]; then
  micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge go >/dev/null
  go=$folder/env/bin/go
fi

cat >check.go <<'GO'
package main

import (
	"fmt"
	"math"
	"os"

	"github.com/influxdata/tdigest"
)

func main() {
	single, batch := tdigest.New(), tdigest.New()
	var list tdigest.CentroidList
	for i := 0; i < 10000; i++ {
		request := tdigest.Centroid{Mean: 10, Weight: 1}
		if i >= 8000 {
			request.Mean = 1000
		}
		single.AddCentroid(request)
		list = append(list, request)
	}
	batch.AddCentroidList(list)
	singleP99, batchP99 := math.Round(single.Quantile(0.99)), math.Round(batch.Quantile(0.99))
	fmt.Printf("influxdata/tdigest a7d76c6: p99 of %g ms one at a time, %g ms as one list\n", singleP99, batchP99)
	if singleP99 != 1000 || batchP99 != 10 {
		fmt.Println("This has changed: the results were 1000 ms and 10 ms.")
		os.Exit(1)
	}
}
GO
GO111MODULE=off GOPATH=$folder/package/usr/share/gocode GOCACHE=$folder/cache GOTOOLCHAIN=local "$go" run check.go
