lightcone-course: 1
title: Queues and streams
description: Messages that arrive twice, late, or never
steps:
  - lesson: messages/unbounded-queue
  - lesson: messages/backpressure
    because: A bounded queue can reject messages. It can also slow down its producers.
  - lesson: messages/poison-message
    because: Even a short queue can stall. One bad message is enough.
  - lesson: messages/retry-reordering
    because: A failed message is redelivered. By then, later messages have overtaken it.
  - lesson: messages/duplicate-delivery
    because: Sometimes the redelivered message had not failed at all.
  - lesson: messages/publish-subscribe
    because: A queue gives each message to one consumer. Often several services need the same message.
  - lesson: messages/consumer-lag
    because: A stream preserves order across many consumers. Each owns some partitions, and the group must agree on the assignment.
  - lesson: messages/in-sync-replicas
    because: A duplicate is bad. A lost message is worse, and even a replicated stream can lose one.
  - lesson: messages/dual-write
    because: A message can also be lost before it reaches the queue.
  - lesson: messages/outbox
    because: Two systems cannot be updated atomically. A single database can.
  - lesson: messages/projection-lag
    because: A subscriber learns of each change a little later. Its readers can see the lag.
  - lesson: messages/polling-or-push
    because: The last subscriber is often a browser, which either asks for changes or waits for them.
  - lesson: messages/slow-consumer
    because: With push, the server sets the pace. Not every subscriber can follow.
  - lesson: messages/reconnect-storm
    because: Open connections are cheap to keep, but expensive to open all at once.
