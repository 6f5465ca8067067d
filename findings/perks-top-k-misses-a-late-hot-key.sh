#!/usr/bin/env bash
# In beorn7/perks 1.0.1, `topk` does not report a key with 99.96% of the traffic if four other keys arrive before it.
#
# Guess, from reading the source: only the first k + 1 distinct keys can appear in the result. It held.
#
# A new key is meant to replace the least frequent one, but it is written to a placeholder that queries never read. With k = 3, four keys
# with one request each, and then 10,000 requests for a hot key, the top count is 1 and the hot key is absent. With three earlier keys,
# the hot key leads with 10,000.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq golang-github-beorn7-perks-dev=1.0.1-1 2>/dev/null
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
	"os"

	"github.com/beorn7/perks/topk"
)

func topCount(earlierKeys int) int {
	stream := topk.New(3)
	for i := 0; i < earlierKeys; i++ {
		stream.Insert(fmt.Sprint("cold-", i))
	}
	for i := 0; i < 10000; i++ {
		stream.Insert("hot")
	}
	top, hasHotKey := stream.Query(), false
	for _, entry := range top {
		hasHotKey = hasHotKey || entry.Value == "hot"
	}
	fmt.Printf("perks 1.0.1, %d earlier keys: top count %d, hot key reported: %t\n", earlierKeys, top[0].Count, hasHotKey)
	return top[0].Count
}

func main() {
	if three, four := topCount(3), topCount(4); three != 10000 || four != 1 {
		fmt.Println("This has changed: the top counts were 10000 and 1.")
		os.Exit(1)
	}
}
GO
GO111MODULE=off GOPATH=$folder/package/usr/share/gocode GOCACHE=$folder/cache GOTOOLCHAIN=local "$go" run check.go
