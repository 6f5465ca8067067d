lightcone-path: 1
title: Caches
says: What a cache hides, until it is empty
steps:
  - lesson: caches/stampede
  - lesson: caches/flushed-cache
    because: One value that ends costs fifty fetches. Now all of them end, and the site depends on the cache.
  - lesson: caches/everything-ends-at-once
    because: It need not be a mistake. What was made together ends together.
  - lesson: caches/a-purge-storm
    because: A second cache behind the first one takes most of such a wave.
  - lesson: caches/a-scan-empties-the-cache
    because: A cache can also be full, and full of the wrong things.
  - lesson: caches/the-hot-key
    because: More caches have more room. They do not help against one key.
  - lesson: caches/the-stale-set-race
    because: So far the answers were only slow. They can also be wrong.
  - lesson: caches/write-behind
    because: That was about reading. A cache that takes writes can lose them.
