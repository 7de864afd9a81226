/** The messages that maintain the membership list, and that bootstrap a cluster. */

import { count, type Static, Type } from '../schema.ts';
import { addressFields, milliseconds } from './event-fields.ts';
import { MEMBERS_MAX, nameSchema, VOTERS_MAX, voterSchema } from './log-commands.ts';
import {
  district,
  type MessageDefinition,
  optional,
  reply,
  required,
  store,
} from './message-definition.ts';
import { discoverySchema, timingSchema } from './timing.ts';

export const contractSchema = Type.Object({ timing: timingSchema, discovery: discoverySchema });

/** Maximum number of peers in a node's membership list. */
export const VIEW_MAX = 1000;
/** Maximum number of live nodes, including this node, in a mesh or a star. */
export const ALL_TO_ALL_MAX = 16;
/** Who monitors whom (`machines/cluster/membership/heartbeat-plan.ts`). */
export const topologySchema = Type.Enum(['mesh', 'star', 'ring']);
export type Topology = Static<typeof topologySchema>;
/**
 * Number of buckets into which the membership list is split for comparison, so that only buckets
 * that differ are sent.
 */
export const VIEW_PARTS = 16;

/**
 * A Paxos ballot: one attempt by a node to bootstrap a cluster. Ballots are ordered by round, then
 * node id, then store id.
 */
const ballotSchema = Type.Object({ round: count, node: nameSchema, store: nameSchema });
export type Ballot = Static<typeof ballotSchema>;
const proposalFields = {
  ballot: ballotSchema,
  genesis: nameSchema,
  voters: Type.Array(voterSchema, { minItems: 1, maxItems: VOTERS_MAX }),
  quorum: Type.Integer({ minimum: 1, maximum: MEMBERS_MAX }),
};
const proposalSchema = Type.Object(proposalFields);
/**
 * A proposed cluster: its name, its initial voters, and the number of nodes that must accept it.
 */
export type Proposal = Static<typeof proposalSchema>;

export const membershipMessages = {
  'membership.goodbye': {
    scope: 'open',
    from: 'a node that is shutting down or was rejected by the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent twice, with an interval of one fifth of `joinAnnounceMs`. A leader transfers its leadership before it sends this message.',
    payload: Type.Object({
      district,
      why: required(
        Type.Enum(['goodbye', 'refused']),
        '`goodbye`: the node is shutting down. `refused`: the leader rejected the node’s intersection configuration.',
      ),
      endsCluster: optional(
        Type.Boolean(),
        'True if the sender is the only voter of an application’s cluster, and its store ends with it.',
      ),
    }),
  },
  /**
   * Multicasts the full cluster configuration, so that a node with a different configuration can
   * report which keys differ.
   */
  'membership.contract': {
    scope: 'open',
    from: 'a node that received an incompatible cluster configuration digest',
    to: 'every node',
    via: 'all',
    when: 'Sent once for each peer incarnation that announces an incompatible cluster configuration digest.',
    payload: Type.Object({
      district,
      contract: required(
        contractSchema,
        'The full cluster configuration: `timing` and `discovery`.',
      ),
    }),
  },
  /**
   * Checks for a duplicate node id. When a node receives an announcement of its own id from another
   * process, it sends this challenge to the address in the announcement.
   */
  'membership.challenge': {
    scope: 'open',
    from: 'a node that received an announcement of its own id with a different store or incarnation',
    to: 'the address in the received announcement',
    via: 'one',
    when: 'Sent when a joining node detects another node with the same id. A node that has already joined sends the challenge only if the other node is a member with a newer incarnation.',
    payload: Type.Object({
      district,
      store,
      reply,
      presentMs: optional(
        milliseconds,
        'How long the sender has been continuously connected to a leader and to peers, in milliseconds. It decides which of two nodes with the same id keeps running: if the sender has been connected longer than the recipient by more than `heartbeatTimeoutMs`, the recipient exits without responding.',
      ),
    }),
  },
  'membership.life': {
    scope: 'open',
    from: 'any node; only the leader if the cluster has more than 16 nodes',
    to: 'the address in the received announcement',
    via: 'one',
    when: 'Sent when a peer announces an incarnation that is older than the newest one known for that peer.',
    payload: Type.Object({
      district,
      peer: required(nameSchema, 'Id of the node that announced an outdated incarnation.'),
      announced: required(count, 'Outdated incarnation that the peer announced.'),
      known: required(count, 'Latest incarnation of the peer known to the sender.'),
    }),
  },
  'membership.present': {
    scope: 'open',
    from: 'the challenged node',
    to: 'the `reply` address of the challenge',
    via: 'one',
    when: 'A cluster member responds immediately to a duplicate id check (`membership.challenge`). A joining node responds only if its store id is lower than the challenger’s, or if the store ids are equal and its incarnation is older.',
    payload: Type.Object({ store }),
  },
  'membership.compare': {
    scope: 'group',
    from: 'a node or an observer whose membership list differs from the leader’s',
    to: 'the leader',
    via: 'one',
    when: 'Sent when the membership checksum (`view`) in the leader’s heartbeats has differed from the node’s own checksum for at least `retryMs`.',
    payload: Type.Object({
      prints: required(
        Type.Array(count, { minItems: VIEW_PARTS, maxItems: VIEW_PARTS }),
        'Checksums of the sender’s membership list, which is split into 16 buckets with one checksum each.',
      ),
      reply,
    }),
  },
  'membership.view': {
    scope: 'group',
    from: 'the leader',
    to: 'the `reply` address of `membership.compare`',
    via: 'one',
    when: 'Sent in immediate response to `membership.compare`, once for each bucket of the membership list whose checksum differs.',
    payload: Type.Object({
      part: required(
        Type.Integer({ minimum: 0, maximum: VIEW_PARTS - 1 }),
        'Index of the membership list bucket.',
      ),
      members: required(
        Type.Array(
          Type.Object({
            node: nameSchema,
            incarnation: count,
            store: nameSchema,
            ...addressFields,
            isQuiet: Type.Optional(Type.Boolean()),
          }),
          { maxItems: VIEW_MAX },
        ),
        'All nodes in this bucket of the leader’s membership list. `isQuiet` is always true.',
      ),
    }),
  },
  /** Multicast request for a promise to accept no lower ballot (Paxos, phase 1a). */
  'genesis.prepare': {
    scope: 'open',
    from: 'a node without a cluster that starts a Paxos ballot to bootstrap one',
    to: 'every node',
    via: 'all',
    when: 'Sent once the proposer has persisted its own Paxos promise, and retried every `retryMs`.',
    payload: Type.Object({
      district,
      ballot: required(
        ballotSchema,
        'Paxos ballot number. Ballots are ordered by round, then node id, then store id.',
      ),
    }),
  },
  /**
   * Multicasts the sender's highest promised ballot and its last accepted proposal (Paxos, phase
   * 1b). The same message is used to reject a lower ballot.
   */
  'genesis.promise': {
    scope: 'open',
    from: 'any node without a cluster',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its Paxos promise. Also sent immediately to reject a ballot that is lower than the promised one.',
    payload: Type.Object({
      district,
      store,
      ballot: required(
        ballotSchema,
        'Highest Paxos ballot for which the sender has made a promise.',
      ),
      accepted: optional(proposalSchema, 'Last proposal that the sender accepted.'),
    }),
  },
  /** Multicast request to accept the proposed cluster (Paxos, phase 2a). */
  'genesis.propose': {
    scope: 'open',
    from: 'the proposer, once it has received Paxos promises from a majority',
    to: 'every node',
    via: 'all',
    when: 'Sent once the proposer has accepted and persisted its own proposal, and retried every `retryMs`.',
    payload: Type.Object({
      district,
      ballot: required(proposalFields.ballot, 'Paxos ballot number of the proposal.'),
      genesis: required(proposalFields.genesis, 'Name of the proposed cluster.'),
      voters: required(proposalFields.voters, 'Initial voters of the cluster.'),
      quorum: required(proposalFields.quorum, 'Number of nodes that must accept the proposal.'),
    }),
  },
  /**
   * Multicast confirmation that the sender has accepted the proposal of this ballot (Paxos, phase
   * 2b).
   */
  'genesis.accept': {
    scope: 'open',
    from: 'any node without a cluster',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its acceptance of the proposal.',
    payload: Type.Object({
      district,
      store,
      ballot: required(ballotSchema, 'Paxos ballot number of the accepted proposal.'),
    }),
  },
} satisfies Record<string, MessageDefinition>;
