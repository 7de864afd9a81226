/** The messages of the failure detector: heartbeats, and the probes of SWIM. */

import { count, Type } from '../schema.ts';
import { text } from './event-fields.ts';
import { nameSchema } from './log-commands.ts';
import { type MessageDefinition, optional, required, store, term } from './message-definition.ts';

export const detectorMessages = {
  'detector.beat': {
    scope: 'group',
    from: 'every node; only the leader and the voters if the cluster has more than 16 nodes',
    to: 'every node, except that followers in a star or a ring address only the leader',
    via: 'both',
    when: 'Sent every `beatMs` once the node has joined a cluster.',
    payload: Type.Object({
      term,
      leader: optional(
        nameSchema,
        'Id of the sender’s current leader, which may be the sender itself. After a vote in a leadership transfer, the sender may name the previous leader until it knows the next.',
      ),
      store,
      index: required(count, 'Last index at which the sender’s log matches the leader’s.'),
      commit: required(count, 'Commit index of the sender.'),
      view: optional(
        count,
        'Checksum of the leader’s membership list, excluding the leader itself. Only the leader includes this checksum.',
      ),
      cannotWrite: optional(
        Type.Boolean(),
        'True while the sender’s store has failed or hangs. The leader then treats its vote like that of a crashed node. In a cluster of more than 16 nodes, such a learner also sends heartbeats to the leader.',
      ),
    }),
  },
  'detector.pulse': {
    scope: 'group',
    from: 'a node in a cluster of more than 16 nodes',
    to: 'the peers that monitor the sender, one at a time in round-robin order',
    via: 'one',
    when: 'Sent every `beatMs`. With seed peers, an observer without a leader also sends it as a datagram to the nodes of a smaller cluster, which then send it their heartbeats.',
    payload: Type.Object({}),
  },
  /**
   * Liveness probe (SWIM's ping). In an indirect probe, the `for` field identifies the node that
   * requested the probe.
   */
  'detector.probe': {
    scope: 'group',
    from: 'any node',
    to: 'a peer',
    via: 'one',
    when: 'Sent when the node starts monitoring a peer, has received nothing from the peer for half of `heartbeatTimeoutMs`, or detects a connection reset. A probe is also sent when the peer is missing from the leader’s membership list, when another node requests an indirect probe, when the leader doubts that TCP to the peer works, and before the leader promotes a learner. A voter that does not lead probes the other such voters every 20 to 28 s, with the default timing.',
    payload: Type.Object({
      for: optional(nameSchema, 'Id of the node that requested this indirect probe.'),
      wantsBeat: optional(
        Type.Boolean(),
        'Asks the peer for one heartbeat as a datagram, so that a voter in a star or a ring can check UDP. The peer may ignore the request.',
      ),
    }),
  },
  /**
   * Response to a liveness probe (SWIM's ack). The `for` field, which identifies the requester of
   * an indirect probe, is copied from the probe.
   */
  'detector.alive': {
    scope: 'group',
    from: 'the probed peer',
    to: 'the probing node',
    via: 'one',
    when: 'Sent immediately in response to a probe. A node that does not respond is declared failed.',
    payload: Type.Object({
      for: optional(
        nameSchema,
        'Id of the node that requested the indirect probe, copied from the probe.',
      ),
      index: optional(
        count,
        'Last index at which the sender’s log matches the leader’s. A learner is promoted only if that has reached the leader’s commit index, or is absent.',
      ),
      hasSentBeat: optional(
        Type.Boolean(),
        'True if the sender has sent the heartbeat that the probe asked for.',
      ),
    }),
  },
  /** Request to probe `peer` on the sender's behalf (SWIM's ping-req). */
  'detector.ask': {
    scope: 'group',
    from: 'any node',
    to: 'up to three other peers',
    via: 'one',
    when: 'Sent when a peer does not respond to a direct probe within `probeTimeoutMs`.',
    payload: Type.Object({ peer: required(nameSchema, 'Peer to probe.') }),
  },
  /**
   * Response to `detector.ask`: this incarnation of `peer` responded to the probe (SWIM's indirect
   * ack).
   */
  'detector.vouch': {
    scope: 'group',
    from: 'the recipient of `detector.ask`',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent when the probed peer responds.',
    payload: Type.Object({
      peer: required(nameSchema, 'Peer that responded.'),
      peerIncarnation: required(count, 'Incarnation of the peer that responded.'),
    }),
  },
  /**
   * Failure notice, multicast by a node that monitors `peer`: this incarnation of `peer` has failed
   * (SWIM's confirm message).
   */
  'detector.obituary': {
    scope: 'group',
    from: 'the leader of a star, or a node that monitors the peer in a ring',
    to: 'every node',
    via: 'all',
    when: 'Sent when a node declares that a monitored peer has failed. This happens immediately if the peer’s host refuses the connection. It also happens if the peer times out while messages from other nodes still arrive. A running node that is wrongly reported as failed announces itself again. The leader of a star repeats the notice with its next heartbeat.',
    payload: Type.Object({
      peer: required(nameSchema, 'Peer that has failed.'),
      peerIncarnation: required(count, 'Incarnation of the failed peer.'),
      reason: required(text, 'Human-readable reason why the peer was declared failed.'),
    }),
  },
} satisfies Record<string, MessageDefinition>;
