// Leader election by majority vote, as in Raft but without a log.
import { defineProgram } from "lightcone";

export default defineProgram({
  name: "election",
  options: {
    timeout: { type: "duration", default: "150ms", description: "Minimum election timeout" },
    durable: { type: "boolean", default: true, description: "Whether votes survive a crash" },
  },
  messages: ["RequestVote", "Vote", "Heartbeat"],
  timers: ["election", "heartbeat"],
  roles: ["follower", "candidate", "leader"],
  roleOf: ({ role, term }) => ({ role, term }),

  init: (options, ctx) => start(options, 0, ctx),
  onRestart: (disk, ctx, options) => start(options, options.durable ? (disk.cells.term ?? 0) : 0, ctx),

  onTimer(state, timer, ctx) {
    if (timer === "election") vote(state, state.term + 1, ctx.self, ctx);
    else if (state.role === "leader") sendHeartbeats(state, ctx);
  },

  onMessage(state, from, { kind, term }, ctx) {
    if (kind === "RequestVote" && term > state.term) vote(state, term, from, ctx);
    if (kind === "Vote" && term === state.term) countVote(state, from, ctx);
    if (kind === "Heartbeat" && term >= state.term) {
      Object.assign(state, { role: "follower", term, votedFor: null });
      resetElectionTimer(state, ctx);
    }
  },

  // A vote counts only once it is on disk. Otherwise, a node could crash and vote again in the same term.
  onDisk(state, term, ctx) {
    if (term !== state.term || state.votedFor === null) return;
    if (state.votedFor !== ctx.self) return ctx.send(state.votedFor, { kind: "Vote", term });
    for (const peer of ctx.peers) ctx.send(peer, { kind: "RequestVote", term });
    countVote(state, ctx.self, ctx);
  },

  metrics: [
    {
      name: "votes-cast",
      description: "Votes that nodes cast, including those for themselves.",
      kind: "counter",
      value: (state) => state.votesCast,
    },
  ],

  invariants: [
    {
      name: "one-leader-per-term",
      description: "At most one node becomes the leader in each term.",
      check({ role, term }, leaders, node) {
        if (role !== "leader") return undefined;
        leaders[term] ??= node;
        return leaders[term] === node ? undefined : `${leaders[term]} and ${node} both led term ${term}`;
      },
    },
  ],
});

function start({ timeout }, term, ctx) {
  const state = { timeoutUs: timeout, role: "follower", term, votedFor: null, voters: [], votesCast: 0 };
  resetElectionTimer(state, ctx);
  return state;
}

/** Enters a new term and records the only vote that this node casts in it. */
function vote(state, term, candidate, ctx) {
  const role = candidate === ctx.self ? "candidate" : "follower";
  Object.assign(state, { role, term, votedFor: candidate, voters: [] });
  state.votesCast++;
  ctx.disk.write("term", term);
  ctx.disk.sync(term);
  resetElectionTimer(state, ctx);
}

function countVote(state, voter, ctx) {
  // The network may duplicate a vote.
  if (state.role !== "candidate" || state.voters.includes(voter)) return;
  state.voters.push(voter);
  if (state.voters.length <= ctx.replicas.length / 2) return;
  state.role = "leader";
  ctx.cancelTimer("election");
  sendHeartbeats(state, ctx);
}

function sendHeartbeats({ term, timeoutUs }, ctx) {
  for (const peer of ctx.peers) ctx.send(peer, { kind: "Heartbeat", term });
  ctx.setTimer("heartbeat", Math.ceil(timeoutUs / 3));
}

function resetElectionTimer({ timeoutUs }, ctx) {
  ctx.setTimer("election", Math.ceil(timeoutUs * (1 + ctx.random())));
}
