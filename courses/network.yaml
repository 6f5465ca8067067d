lightcone-course: 1
title: Networking
description: What connections, round trips and lost packets cost a request
steps:
  - lesson: network/cold-connections
  - lesson: network/head-of-line-blocking
    because: A warm connection is valuable, so requests share it. They then also share its losses.
  - lesson: network/rest-grpc-or-batch
    because: The protocol determines how many calls fit into a round trip. The API determines how many are needed.
  - lesson: network/tls-reconnect-storm
    because: A handshake costs the client time, and the server CPU. That matters when all clients connect at once.
