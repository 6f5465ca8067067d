lightcone-course: 1
title: Caches
description: What a cache hides until it is cold
steps:
  - lesson: caches/stampede
  - lesson: caches/cold-cache
    because: One expired entry causes fifty fetches. Now every entry is gone, and the site depends on the cache.
  - lesson: caches/synchronized-expiry
    because: No operator error is needed. Entries that were cached together expire together.
  - lesson: caches/purge-storm
    because: A second cache tier absorbs most of such a burst of misses.
  - lesson: caches/scan-resistance
    because: A cache can also be full of the wrong entries.
  - lesson: caches/hot-key
    because: More cache nodes add capacity, but they do not help with a single hot key.
  - lesson: caches/stale-set
    because: So far, responses were only slow. They can also be stale.
  - lesson: caches/write-behind
    because: That was the read path. A cache that buffers writes can lose them.
