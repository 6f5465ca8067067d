lightcone-path: 1
title: Caches
says: What a cache hides, until it is empty
steps:
  - lesson: caches/stampede
  - lesson: caches/cold-cache
    because: One value that ends costs fifty fetches. Now all of them end, and the site depends on the cache.
  - lesson: caches/synchronized-expiry
    because: It need not be a mistake. What was made together ends together.
  - lesson: caches/purge-storm
    because: A second cache behind the first one takes most of such a wave.
  - lesson: caches/scan-resistance
    because: A cache can also be full, and full of the wrong things.
  - lesson: caches/hot-key
    because: More caches have more room. They do not help against one key.
  - lesson: caches/stale-set
    because: So far the answers were only slow. They can also be wrong.
  - lesson: caches/write-behind
    because: That was about reading. A cache that takes writes can lose them.
