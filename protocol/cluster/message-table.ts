/**
 * Documents the sender, the recipient, the trigger and the fields of each message. The published
 * JSON Schemas and the protocol reference are generated from this table. The compiler requires an
 * entry for every message and every field, so the documentation is always complete.
 */
import type { Static } from '../schema.ts';
import type { MessageType, messages } from './event.ts';

type FieldsOf<K extends MessageType> = {
  readonly [F in keyof Required<Static<(typeof messages)[K]['payload']>>]: string;
};

export interface MessageRow<K extends MessageType> {
  readonly from: string;
  readonly to: string;
  /**
   * Transport of the message: multicast (`all`), TCP (`one`), or either one depending on the
   * situation (`both`).
   */
  readonly via: 'all' | 'one' | 'both';
  readonly when: string;
  readonly fields: FieldsOf<K>;
}

const district = 'Name of the district. Messages from other districts are ignored.';
const store = 'Store id of the sender. The node id and the store id together identify a voter.';
const term = 'Current term of the sender.';
const lastTerm = 'Term of the last entry in the sender’s log; 0 if the log is empty.';
const lastIndex = 'Index of the last entry in the sender’s log; 0 if the log is empty.';
const host = 'IP address at which the sender accepts TCP connections.';
const port = 'TCP port of the sender.';
const reply = 'Address to which the response is sent.';
const intersection = 'Id of the intersection.';

export const messageTable: { readonly [K in MessageType]: MessageRow<K> } = {
  'wire.challenge': {
    from: 'any node with keys',
    to: 'every node',
    via: 'all',
    when: 'Sent when a node receives a message from an unknown incarnation.',
    fields: { district, nonce: 'An unpredictable random string.' },
  },
  'wire.proof': {
    from: 'any node with keys',
    to: 'every node',
    via: 'all',
    when: 'Sent within 100 ms of a challenge. One message responds to all challenges received in that interval, and is followed by an announcement.',
    fields: { district, nonces: 'Nonces of the challenges to which this message responds.' },
  },
  'membership.announce': {
    from: 'any node or observer',
    to: 'every node',
    via: 'all',
    when: 'Sent every `joinAnnounceMs` while the node is joining, then every `announceMs`, and in response to `asks`. In a cluster of more than 16 nodes, the interval is longer, so that all nodes together send four announcements per `announceMs`.',
    fields: {
      district,
      host,
      port,
      store,
      phase:
        '`joining`: the node is still checking that its id is unique. `member`: the check has passed. `observer`: the sender is not a cluster member.',
      asks: 'True if the recipients should announce themselves.',
      versions: 'Lowest and highest protocol version that the node supports.',
      contract: 'Digest of the cluster configuration (`timing` and `discovery`).',
      former: 'Digests of earlier cluster configurations, which the node also accepts.',
      next: 'Digest of the pending cluster configuration during a change, which the node also accepts.',
      intersection: 'Intersection that the node controls, with the digest of its configuration.',
      leader: 'Id of the sender’s current leader.',
      term,
      alarms: 'Set by an observer to request `node.alarms` in response.',
      forecast: 'Set by an observer to request `node.forecast` in response.',
    },
  },
  'node.alarms': {
    from: 'a node with active alarms or operator overrides',
    to: 'an observer that requested alarms in its announcement, or an operator who acknowledged an alarm',
    via: 'one',
    when: 'Sent immediately on request. A node without alarms or overrides responds only to `phases.ask`.',
    fields: {
      district,
      alarms:
        'Active alarms, oldest first. Each has a kind (`alarm`), a subject (`about`), a `reason`, a start time (`sinceMs`) and the operator who acknowledged it (`by`).',
      orders: 'Active operator overrides at the node’s intersection, if any.',
      lamps: 'Current lamp states of the intersection. Only in response to `phases.ask`.',
      sensors: 'Names of the sensors that have reported. Only in response to `phases.ask`.',
    },
  },
  'node.forecast': {
    from: 'a node whose lamp driver is executing its sequences',
    to: 'an observer that requested forecasts in its announcement, or the `reply` address of `phases.ask`',
    via: 'one',
    when: 'Sent immediately on request. For `forMs` after `phases.ask`, it is also sent whenever the lamps change or receive a new sequence.',
    fields: {
      district,
      intersection,
      groups:
        'For each signal group of the node: whether it is green (`isGreen`), the next start of green (`greenStart`) and the end of green (`greenEnd`). Each time has the bounds `earliestMs` and `latestMs`, an estimate `likelyMs`, and a `confidence` in percent. Times are in milliseconds relative to the message, rounded outwards to 100 ms.',
    },
  },
  'node.acknowledge': {
    from: 'an operator command, signed with the operator key if one is configured',
    to: 'every node',
    via: 'all',
    when: 'Sent every 500 ms until a node responds.',
    fields: {
      district,
      about: 'Subject of the alarms to acknowledge: an intersection, a sensor or a node.',
      by: 'Name of the acknowledging operator.',
      reply,
    },
  },
  'membership.goodbye': {
    from: 'a node that is shutting down or was rejected by the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent twice, one fifth of `joinAnnounceMs` apart. A leader transfers its leadership first.',
    fields: {
      district,
      why: '`goodbye`: the node is shutting down. `refused`: the leader rejected the node’s intersection configuration.',
    },
  },
  'membership.contract': {
    from: 'a node that received an incompatible cluster configuration digest',
    to: 'every node',
    via: 'all',
    when: 'Sent once for each incarnation that announces an incompatible digest.',
    fields: { district, contract: 'The full cluster configuration: `timing` and `discovery`.' },
  },
  'membership.challenge': {
    from: 'a node that received an announcement of its own id with a different store or incarnation',
    to: 'the announced address',
    via: 'one',
    when: 'Sent while the sender is joining. After joining, it is sent only if the node with the duplicate id is a member with a newer incarnation.',
    fields: {
      district,
      store,
      reply,
      presentMs:
        'How long the sender has had a leader and peers without interruption. If this duration exceeds the recipient’s by more than `heartbeatTimeoutMs`, the recipient exits without responding.',
    },
  },
  'membership.life': {
    from: 'any node; only the leader if the cluster has more than 16 nodes',
    to: 'the announced address',
    via: 'one',
    when: 'Sent when an announcement has an older incarnation than the sender already knows for that node.',
    fields: {
      district,
      peer: 'Node that sent the announcement.',
      announced: 'Incarnation in the announcement.',
      known: 'Newest known incarnation of the announced node.',
    },
  },
  'membership.present': {
    from: 'the challenged node',
    to: 'the `reply` address of the challenge',
    via: 'one',
    when: 'Sent immediately if the node is a member. A joining node responds only if it has the lower store id, or the older incarnation of the same store.',
    fields: { store },
  },
  'membership.compare': {
    from: 'a node whose membership list differs from the leader’s',
    to: 'the leader',
    via: 'one',
    when: 'Sent when the membership checksum (`view`) in the leader’s heartbeats has differed from the node’s own for at least `retryMs`.',
    fields: { prints: 'Checksums of the 16 buckets of the sender’s membership list.', reply },
  },
  'membership.view': {
    from: 'the leader',
    to: 'the `reply` address of `membership.compare`',
    via: 'one',
    when: 'Sent immediately, once for each bucket of the membership list whose checksum differs.',
    fields: {
      part: 'Index of the membership list bucket.',
      members: 'All nodes in this bucket of the leader’s membership list.',
    },
  },
  'genesis.prepare': {
    from: 'a node without a cluster, when it is due to start a bootstrap ballot',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its own promise, and retried every `retryMs`.',
    fields: {
      district,
      ballot: 'The ballot. Ballots are ordered by round, node and store.',
    },
  },
  'genesis.promise': {
    from: 'any node without a cluster',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its promise, or immediately in response to a lower ballot.',
    fields: {
      district,
      store,
      ballot: 'Highest ballot that the sender has promised.',
      accepted: 'Last proposal that the sender accepted.',
    },
  },
  'genesis.propose': {
    from: 'the node that has received promises from a majority',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its own acceptance, and retried every `retryMs`.',
    fields: {
      district,
      ballot: 'Ballot of the proposal.',
      genesis: 'Name of the proposed cluster.',
      voters: 'Initial voters of the cluster.',
      quorum: 'Number of nodes that must accept the proposal.',
    },
  },
  'genesis.accept': {
    from: 'any node without a cluster',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its acceptance of the proposal.',
    fields: { district, store, ballot: 'Ballot of the accepted proposal.' },
  },
  'merge.ask': {
    from: 'a node that may merge into another cluster',
    to: 'every node; only the leader of the target cluster responds',
    via: 'all',
    when: 'Sent when the node receives an announcement from a higher-ranked cluster, or from any other cluster if the node has had no leader for a long time.',
    fields: { district, wanted: 'Name of the target cluster.', reply },
  },
  'merge.welcome': {
    from: 'the leader of the target cluster',
    to: 'the `reply` address of the request',
    via: 'one',
    when: 'Sent immediately in response to `merge.ask`.',
    fields: { district },
  },
  'detector.beat': {
    from: 'every node; only the leader and the voters if the cluster has more than 16 nodes',
    to: 'every node; in a cluster of more than 16 nodes, voters send it only to the leader',
    via: 'both',
    when: 'Sent every `beatMs` once the node has joined a cluster.',
    fields: {
      term,
      leader: 'Id of the sender’s current leader, which may be the sender itself.',
      store,
      index: 'Last index at which the sender’s log matches the leader’s.',
      commit: 'Commit index of the sender.',
      view: 'Checksum of the leader’s membership list, excluding the leader. Sent only by the leader.',
    },
  },
  'detector.pulse': {
    from: 'a node in a cluster of more than 16 nodes',
    to: 'the peers that monitor the sender, round-robin',
    via: 'one',
    when: 'Sent every `beatMs`.',
    fields: {},
  },
  'detector.probe': {
    from: 'any node',
    to: 'a peer',
    via: 'one',
    when: 'Sent when the node starts monitoring the peer, has received nothing from the peer for half of `heartbeatTimeoutMs`, or detects a connection reset. Also sent when the peer is missing from the leader’s membership list, or when another node requests a probe.',
    fields: { for: 'Node that requested the probe.' },
  },
  'detector.alive': {
    from: 'the probed peer',
    to: 'the probing node',
    via: 'one',
    when: 'Sent immediately in response to a probe. A node that does not respond is declared failed.',
    fields: { for: 'Copied from the probe.' },
  },
  'detector.ask': {
    from: 'any node',
    to: 'up to three other peers',
    via: 'one',
    when: 'Sent when an unresponsive peer does not respond to a direct probe within `probeTimeoutMs`.',
    fields: { peer: 'Peer to probe.' },
  },
  'detector.vouch': {
    from: 'the recipient of `detector.ask`',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent when the probed peer responds.',
    fields: {
      peer: 'Peer that responded.',
      peerIncarnation: 'Incarnation of the peer that responded.',
    },
  },
  'detector.obituary': {
    from: 'a node that monitors the peer, in a cluster of more than 16 nodes',
    to: 'every node',
    via: 'all',
    when: 'Sent when the monitoring node declares the peer failed: after a timeout during which it still received messages from other nodes, or immediately if the peer’s host refuses the connection. A running node that is reported as failed announces itself again. Clusters of up to 16 nodes do not use this message, because every node monitors all others.',
    fields: {
      peer: 'Peer that has failed.',
      peerIncarnation: 'Incarnation of the failed peer.',
      reason: 'Human-readable reason.',
    },
  },
  'election.poll': {
    from: 'a voter without a leader, after its rank-based election delay',
    to: 'every node',
    via: 'all',
    when: 'Sent after the leader is lost, with a delay of `placeSpacingMs` times the sender’s rank among the voters. This pre-vote request changes no state.',
    fields: {
      term: 'Term of the prospective election: the sender’s term plus one.',
      lastTerm,
      lastIndex,
    },
  },
  'election.lean': {
    from: 'any node',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to a pre-vote request. A node rejects the request if it has a leader or if its own log is more up to date.',
    fields: {
      term: 'The requested term if the pre-vote is granted, otherwise the sender’s current term.',
      store,
      granted: 'True if the sender would vote for the candidate.',
      lastTerm,
      lastIndex,
    },
  },
  'election.claim': {
    from: 'a candidate',
    to: 'every node',
    via: 'all',
    when: 'Sent after a majority has granted the pre-vote or the leader has transferred its leadership, once the candidate has persisted its own vote.',
    fields: {
      term: 'Term of the election.',
      transfer:
        'True if the leader requested this election to transfer its leadership. Nodes that have a leader ignore vote requests without this flag.',
      lastTerm,
      lastIndex,
    },
  },
  'election.vote': {
    from: 'any node',
    to: 'the candidate',
    via: 'one',
    when: 'A granted vote is sent once it has been persisted. A rejection is sent immediately.',
    fields: {
      term,
      store,
      granted: 'True if the sender votes for the candidate in this term.',
      lastTerm,
      lastIndex,
    },
  },
  'election.handover': {
    from: 'a leader that is shutting down',
    to: 'a voter with the leader’s complete log',
    via: 'one',
    when: 'Sent once the leader has stopped accepting commands and has sent its last entries.',
    fields: {
      term: 'Term of the leader. The recipient immediately starts an election for the next term.',
    },
  },
  'replica.prepare': {
    from: 'the leader',
    to: 'every node, or a single node that lacks entries',
    via: 'both',
    when: 'Sent when commands are appended, when the commit index advances and no further entry follows, or when a node lacks entries. A message that does not fit in a datagram is sent to each node over TCP.',
    fields: {
      term: 'Term of the leader.',
      prevIndex: 'Index of the entry that precedes `entries`.',
      prevTerm: 'Term of the entry at `prevIndex`.',
      entries: 'Log entries, in order. May be empty.',
      commit: 'Commit index of the leader.',
    },
  },
  'replica.ack': {
    from: 'a voter',
    to: 'the leader',
    via: 'one',
    when: 'Sent once the voter has persisted new entries from the leader, and again if it receives the same entries again.',
    fields: {
      term,
      store,
      index: 'Last index up to which the sender’s log is persisted and matches the leader’s.',
    },
  },
  'replica.nack': {
    from: 'any node',
    to: 'the leader',
    via: 'one',
    when: 'Sent when received entries are not contiguous with the node’s log, or when the leader’s heartbeat shows that entries are missing. Sent at most once per `repairMs`.',
    fields: {
      term,
      index:
        'Last index at which the sender’s log may match the leader’s: its last index after a gap, or its commit index after a conflict.',
      lost: 'Index of the last committed entry that the leader lacks, if any. The leader then reports the loss and sends no entries in response.',
    },
  },
  'replica.fetch': {
    from: 'a node that has no replicated state or has received part of a snapshot',
    to: 'the leader',
    via: 'one',
    when: 'Sent after the node joins a cluster that it did not bootstrap, and after each chunk except the last. Retried every `retryMs`.',
    fields: {
      term,
      index: 'Index of the snapshot; 0 for the latest.',
      offset: 'Number of characters that the node has already received.',
    },
  },
  'replica.chunk': {
    from: 'the leader',
    to: 'a node that requests a snapshot or lacks entries that are no longer in the log',
    via: 'one',
    when: 'Sent immediately when the snapshot is requested or needed.',
    fields: {
      term,
      index: 'Index of the last entry in the snapshot.',
      indexTerm: 'Term of the last entry in the snapshot.',
      offset: 'Offset of this chunk in the snapshot, in characters.',
      total:
        'Length of the whole snapshot, in characters. The snapshot is the replicated state as JSON.',
      data: 'Content of the chunk.',
    },
  },
  'replica.propose': {
    from: 'any node, or an operator command',
    to: 'the leader',
    via: 'one',
    when: 'Sent to request that a command be appended to the log.',
    fields: { ticket: 'Request id, which the response echoes.', command: 'Command to append.' },
  },
  'replica.answer': {
    from: 'the node that received the command',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `replica.propose`. An accepted command is then in the leader’s log, but not yet committed.',
    fields: {
      ticket: 'Copied from the request.',
      index: 'Index of the command in the log.',
      problems: 'Reasons why the command was rejected. Empty if it was accepted.',
      transient: 'True if the command may be retried.',
    },
  },
  'lease.renew': {
    from: 'the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent when the leader must serve a read and has no valid lease. The leader makes at most three attempts for the same reads, `retryMs` apart.',
    fields: { term, round: 'Sequence number of the lease renewal.' },
  },
  'lease.grant': {
    from: 'a voter whose term equals the term of the request',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `lease.renew`. A voter in any other term does not respond.',
    fields: { term, round: 'Copied from the request.', store },
  },
  'timekeeper.ask': {
    from: 'any node except the leader',
    to: 'the leader',
    via: 'one',
    when: 'Sent three times at intervals of one tenth of `timeSyncMs`, then every `timeSyncMs`.',
    fields: {
      sentMs: 'Time on the sender’s monotonic clock, in milliseconds.',
      heard:
        'Echo of the last time response received in this term, which proves that the sender was in this cluster at that time. Omitted until any rights of way from an earlier cluster have expired.',
    },
  },
  'timekeeper.tell': {
    from: 'the leader',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `timekeeper.ask`.',
    fields: {
      term,
      sentMs: 'Copied from the request.',
      groupMs: 'Cluster time at which the response was sent, in milliseconds.',
      life: 'Incarnation of the requesting node.',
    },
  },
  'demand.tell': {
    from: 'a follower at a shared intersection',
    to: 'the leader',
    via: 'one',
    when: 'Sent while pedestrians are waiting or the node’s lamps are unavailable: immediately, to every new leader, and every `retryMs`. Sent once more when the condition ends.',
    fields: {
      intersection,
      calls: 'Signal groups with pedestrian calls.',
      isDark: 'True if the node’s lamps are unavailable.',
    },
  },
  'arrivals.tell': {
    from: 'a follower with sensors',
    to: 'the leader',
    via: 'one',
    when: 'Sent once a minute while the node’s sensors are working.',
    fields: {
      intersection,
      flows:
        'For each signal group, averaged over five to ten minutes: the flow in vehicles per hour (`perHour`), and the fraction of time in which the group was green and vehicles were leaving its busiest lane (`used`).',
    },
  },
  'arrivals.forecast': {
    from: 'a node with sensors, or a gateway that relays the forecast from another district',
    to: 'every node',
    via: 'all',
    when: 'Sent every two seconds while vehicles are departing or an approach has queue spillback, and once more when the condition ends.',
    fields: {
      intersection:
        'Id of the intersection that the vehicles leave. It may belong to another district if it is listed in `borders`.',
      streets:
        'For each neighbour, the vehicles that will depart towards it during the current greens. `departS` gives the time until each departure, in seconds.',
      full: 'Neighbouring intersections from which no more vehicles can arrive, because queue spillback blocks the connecting link.',
    },
  },
  'phases.ask': {
    from: 'an operator’s CLI command',
    to: 'every node',
    via: 'all',
    when: 'Sent when the CLI command starts, then every two seconds while it monitors the lamps.',
    fields: {
      reply,
      forMs: 'Duration for which the nodes should report changes, in milliseconds.',
      alarms:
        'True if the nodes should also respond with `node.alarms`, even if they have no alarms.',
      forecast: 'True if the nodes should also send `node.forecast`.',
    },
  },
  'phases.tell': {
    from: 'a node that serves an intersection',
    to: 'the `reply` address of the request',
    via: 'one',
    when: 'Sent immediately in response to `phases.ask`. For the following `forMs`, it is also sent when the node applies a plan or call for its intersection from the log, and when a stage turns green. Only the eight most recent observers receive these reports.',
    fields: {
      intersection,
      moment:
        '`asked`: response to a request. `taken`: a plan or call was applied from the log. `lit`: a stage turned green.',
      mode: 'Control mode of the intersection.',
      stage: 'Stage that is currently green.',
      plan: 'Plan that the intersection follows.',
      call: 'Preemption or priority call that the current green serves.',
    },
  },
};
