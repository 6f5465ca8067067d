lightcone-path: 1
title: Queues and streams
says: What comes twice, too late, or never
steps:
  - lesson: messages/unbounded-queue
  - lesson: messages/backpressure
    because: A bound can refuse messages. It can also slow down those who send them.
  - lesson: messages/poison-message
    because: Even a short queue can stand still. One message is enough.
  - lesson: messages/retry-reordering
    because: A message that fails is delivered again. By then others have gone by.
  - lesson: messages/duplicate-delivery
    because: And sometimes it had not failed at all.
  - lesson: messages/consumer-lag
    because: A stream keeps the order with many workers. Each of them has a part of it, and that has to be agreed on.
  - lesson: messages/dual-write
    because: Twice is bad. Never is worse, and it happens before the queue has the message.
  - lesson: messages/outbox
    because: Two systems cannot be changed together. One can.
  - lesson: messages/projection-lag
    because: Who is told of changes knows them a little later. That shows when somebody looks.
