/**
 * Documents the sender, the recipient, the trigger and the fields of each message. The published
 * JSON Schemas and the protocol reference are generated from this table. The compiler requires an
 * entry for every message and every field, so the documentation is always complete.
 */
import type { Static } from '../schema.ts';
import type { MessageType } from './event.ts';
import type { messages } from './messages.ts';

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
const unverified =
  'Not sent. A receiver with keys lists here the commands that lack a valid signature.';

export const messageTable: { readonly [K in MessageType]: MessageRow<K> } = {
  'wire.challenge': {
    from: 'any node that has authentication keys',
    to: 'every node',
    via: 'all',
    when: 'Sent when a node receives a message from a sender incarnation that it has not verified yet, and repeated with a backoff from 1 to 5 s.',
    fields: {
      district,
      nonce: 'Unpredictable random string that the challenged node must echo.',
      of: 'Ids of the nodes that must respond. If absent, every node responds.',
    },
  },
  'wire.proof': {
    from: 'any node that has authentication keys',
    to: 'every node',
    via: 'all',
    when: 'Sent within 100 ms of a node’s first `wire.challenge`, and within 2 s of a repeated one. One response covers all challenges received in that time. The node then repeats its announcement.',
    fields: { district, nonces: 'Nonces of the challenges to which this message responds.' },
  },
  'keys.ask': {
    from: 'an observer',
    to: 'every node and observer',
    via: 'all',
    when: 'Sent by the `key` commands, to learn who has stored a record. A node or gateway that has only a shared key generates its own key first.',
    fields: { district },
  },
  'keys.report': {
    from: 'any node or observer that has keys',
    to: 'every node and observer',
    via: 'all',
    when: 'Sent in response to `keys.ask`. Once the sender knows a root, also sent when its records change, and after 1.5 to 2 s without an equal report from anyone.',
    fields: {
      district,
      host,
      port,
      digest: 'Digest of the grants and revocations that the sender has stored.',
      root: 'Public key of the sender’s root.',
      key: 'Public key of the sender. If the message is signed, the receiver takes the key that signed it.',
      name: 'Name of the node, gateway or person.',
      claim:
        'During a migration: a signature of `migrate to KEY` by the gateway’s restricted key, with its certificate.',
      driver: 'Digest of the records that the node’s lamp driver has stored.',
    },
  },
  'keys.fetch': {
    from: 'any node or observer that has keys',
    to: 'the sender of a report or a fetch',
    via: 'one',
    when: 'Sent when a report has another digest, or a fetch lists unknown records.',
    fields: {
      district,
      reply,
      has: 'Ids of the records that the sender has.',
      isReturn: 'True if this message answers a fetch, and so gets no fetch in return.',
    },
  },
  'keys.records': {
    from: 'any node or observer that has keys',
    to: 'the sender of a fetch',
    via: 'one',
    when: 'Sent in response to `keys.fetch`, as often as the records need.',
    fields: { district, records: 'Records as JSON Web Signatures in compact form.' },
  },
  'membership.announce': {
    from: 'any node or observer',
    to: 'every node',
    via: 'all',
    when: 'Sent every `joinAnnounceMs` while the node is joining, and every `announceMs` afterwards. Also sent in response to an announcement that has `asks` set. In a cluster of more than 16 nodes, each node announces less often, so that the whole cluster sends four announcements per `announceMs`.',
    fields: {
      district,
      host,
      port,
      store,
      phase:
        '`joining`: the node is still checking that its id is unique. `member`: the node has confirmed that its id is unique. `observer`: the sender is not a cluster member.',
      asks: 'True if the recipients should announce themselves.',
      versions: 'Lowest and highest protocol version that the node supports.',
      features:
        'Features that the node supports. A node that lists none counts as the oldest release.',
      contract: 'Digest of the cluster configuration (`timing` and `discovery`).',
      former: 'Digests of earlier cluster configurations, which the node also accepts.',
      next: 'Digest of the pending cluster configuration during a change, which the node also accepts.',
      intersection: 'Intersection that the node controls, with the digest of its configuration.',
      leader: 'Id of the sender’s current leader.',
      term,
      isRetired:
        'True if another cluster has retired the sender. It rejects operator commands, and observers prefer any other cluster.',
      log: 'Index and term of the sender’s last log entry. Only the members of an application’s cluster send it.',
      awaitsLog:
        'True if a member of an application’s cluster has not yet received the log. No node joins a cluster because of such an announcement, unless it names a leader.',
      alarms: 'An observer sets this flag to request the node’s active alarms (`node.alarms`).',
      forecast:
        'An observer sets this flag to request the node’s signal timing forecast (`node.forecast`).',
    },
  },
  'node.alarms': {
    from: 'a node that serves an intersection',
    to: 'an observer that requested alarms in its announcement, or an operator who acknowledged an alarm',
    via: 'one',
    when: 'Sent immediately on request. Before 0.3.0, a node without alarms or operator overrides responds only to a status request (`phases.ask`). Also sent after each change of an alarm, if the request set `alarmChanges`. A node that waits at start-up also sends it in response to every announcement of an observer.',
    fields: {
      district,
      ended:
        'The most recent alarms that have ended, oldest first, each with its end time (`untilMs`).',
      quorum:
        'The voters, and whether each is in the view. Sent by voters and by nodes without a leader.',
      control: 'The control `mode` of the intersection, and the `reason` why it is not adaptive.',
      preemption:
        'The `id` and `group` of the preemption that the node serves, also of a cabinet input. Sent with `lamps`.',
      areOrdersStored:
        'Whether the node would follow `orders` again after a power cut. Absent without a data directory.',
      startup: 'The start-up status of the node, such as `verified` or `damagedStore`.',
      committedOrders:
        'All operator overrides in the replicated state. The leader, or a node that knows of none, includes them in response to an announcement.',
      calls:
        'The calls over the network at the node’s intersection. The leader includes those of the whole district.',
      schedule:
        'The plan that is `due`, the one that is `running`, and the intersections whose control takes precedence. Only the leader includes it, with `notRetimed`, if a schedule is in force.',
      notRetimed:
        'The `intersections` that automatic retiming leaves alone, by `reason`. Only the leader includes them, in response to an announcement or a status request.',
      wallMs: 'The time on which most hosts agree, in milliseconds since the Unix epoch.',
      timeBase:
        'The node’s local time and its `source`, the plan that it has selected without a leader, and the members that lack the feature `timeBase`.',
      alarms:
        'Active alarms, oldest first. Each alarm has a kind (`alarm`), a subject (`about`), a `reason`, a start time (`sinceMs`) and the name of the operator who acknowledged it (`by`).',
      orders: 'Active operator overrides at the node’s intersection, if any.',
      lamps:
        'Current lamp states of the intersection. The lamp states are included only in response to a status request (`phases.ask`).',
      sensors:
        'Names of the sensors that have sent readings. The names are included only in response to a status request (`phases.ask`).',
      description:
        'Which description of its intersection the node runs. Included only in response to a status request (`phases.ask`).',
    },
  },
  'node.state': {
    from: 'the node that `stateFrom` names',
    to: 'an operator’s CLI command that finds no leader',
    via: 'one',
    when: 'Sent in response to `phases.ask`, once for each chunk.',
    fields: {
      offset: 'Position of the chunk, in characters.',
      total: 'Length of the whole text.',
      data: 'A part of the JSON text of the state after the node’s whole log.',
    },
  },
  'node.forecast': {
    from: 'a node that is currently controlling the lamps through its lamp driver',
    to: 'an observer that requested forecasts in its announcement, or the `reply` address of `phases.ask`',
    via: 'one',
    when: 'Sent immediately on request. For `forMs` milliseconds after a status request (`phases.ask`), the node also sends a new forecast whenever the lamps change or a new lamp sequence is scheduled.',
    fields: {
      district,
      intersection,
      groups:
        'For each signal group of the node: whether it is green (`isGreen`), the next start of green (`greenStart`) and the end of green (`greenEnd`). Each forecast time has the bounds `earliestMs` and `latestMs`, an estimate `likelyMs`, and a `confidence` in percent. Forecast times are in milliseconds after the message was sent. Lower bounds are rounded down, and upper bounds up, to a multiple of 100 ms.',
    },
  },
  'node.acknowledge': {
    from: 'an operator’s CLI command, which signs the message if an operator key is configured',
    to: 'every node',
    via: 'all',
    when: 'Sent every 500 ms until a node responds.',
    fields: {
      district,
      about: 'Subject of the alarms to acknowledge: an intersection, a sensor or a node.',
      alarm: 'Kind of alarm to acknowledge. If absent, all alarms of the subject are acknowledged.',
      by: 'Name of the acknowledging operator.',
      reply,
    },
  },
  'startup.ask': {
    from: 'a node that has not compared its file with the district',
    to: 'every node',
    via: 'all',
    when: 'Sent at most every 2 s while the node receives announcements from a cluster, but not its log. A locked-out board sends it every 2 s for its roll call.',
    fields: {
      district,
      intersection: 'Id of the sender’s intersection in its district file.',
      nonce: 'Identifies one round of the roll call of a locked-out board.',
    },
  },
  'startup.answer': {
    from: 'every node that has a log; in a roll call, also a node that has neither a log nor a cluster',
    to: 'every node; only the requester uses it',
    via: 'all',
    when: 'Sent immediately in response to `startup.ask`.',
    fields: {
      district,
      node: 'Id of the requester.',
      digest:
        'Digest of the description that the sender’s log has for the requester or its intersection, if any.',
      orders:
        'The overrides of that intersection, each with its remaining duration. Absent before 0.4.0.',
      records: 'The signed commands of those overrides, once the shared keys are disabled.',
      lastTerm,
      lastIndex,
      nonce: 'The nonce of the request, if it has one.',
      status:
        'The start-up status of the sender, without regard to `unverifiedOrder`. Sent only with `nonce`.',
      hasLampOrder:
        'True if the log has a flash or dark override for the intersection, but no description.',
    },
  },
  'membership.goodbye': {
    from: 'a node that is shutting down or was rejected by the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent twice, with an interval of one fifth of `joinAnnounceMs`. A leader transfers its leadership before it sends this message.',
    fields: {
      district,
      why: '`goodbye`: the node is shutting down. `refused`: the leader rejected the node’s intersection configuration.',
      endsCluster:
        'True if the sender is the only voter of an application’s cluster, and its store ends with it.',
    },
  },
  'membership.contract': {
    from: 'a node that received an incompatible cluster configuration digest',
    to: 'every node',
    via: 'all',
    when: 'Sent once for each peer incarnation that announces an incompatible cluster configuration digest.',
    fields: { district, contract: 'The full cluster configuration: `timing` and `discovery`.' },
  },
  'membership.challenge': {
    from: 'a node that received an announcement of its own id with a different store or incarnation',
    to: 'the address in the received announcement',
    via: 'one',
    when: 'Sent when a joining node detects another node with the same id. A node that has already joined sends the challenge only if the other node is a member with a newer incarnation.',
    fields: {
      district,
      store,
      reply,
      presentMs:
        'How long the sender has been continuously connected to a leader and to peers, in milliseconds. It decides which of two nodes with the same id keeps running: if the sender has been connected longer than the recipient by more than `heartbeatTimeoutMs`, the recipient exits without responding.',
    },
  },
  'membership.life': {
    from: 'any node; only the leader if the cluster has more than 16 nodes',
    to: 'the address in the received announcement',
    via: 'one',
    when: 'Sent when a peer announces an incarnation that is older than the newest one known for that peer.',
    fields: {
      district,
      peer: 'Id of the node that announced an outdated incarnation.',
      announced: 'Outdated incarnation that the peer announced.',
      known: 'Latest incarnation of the peer known to the sender.',
    },
  },
  'membership.present': {
    from: 'the challenged node',
    to: 'the `reply` address of the challenge',
    via: 'one',
    when: 'A cluster member responds immediately to a duplicate id check (`membership.challenge`). A joining node responds only if its store id is lower than the challenger’s, or if the store ids are equal and its incarnation is older.',
    fields: { store },
  },
  'membership.compare': {
    from: 'a node whose membership list differs from the leader’s',
    to: 'the leader',
    via: 'one',
    when: 'Sent when the membership checksum (`view`) in the leader’s heartbeats has differed from the node’s own checksum for at least `retryMs`.',
    fields: {
      prints:
        'Checksums of the sender’s membership list, which is split into 16 buckets with one checksum each.',
      reply,
    },
  },
  'membership.view': {
    from: 'the leader',
    to: 'the `reply` address of `membership.compare`',
    via: 'one',
    when: 'Sent in immediate response to `membership.compare`, once for each bucket of the membership list whose checksum differs.',
    fields: {
      part: 'Index of the membership list bucket.',
      members: 'All nodes in this bucket of the leader’s membership list.',
    },
  },
  'genesis.prepare': {
    from: 'a node without a cluster that starts a Paxos ballot to bootstrap one',
    to: 'every node',
    via: 'all',
    when: 'Sent once the proposer has persisted its own Paxos promise, and retried every `retryMs`.',
    fields: {
      district,
      ballot: 'Paxos ballot number. Ballots are ordered by round, then node id, then store id.',
    },
  },
  'genesis.promise': {
    from: 'any node without a cluster',
    to: 'every node',
    via: 'all',
    when: 'Sent once the node has persisted its Paxos promise. Also sent immediately to reject a ballot that is lower than the promised one.',
    fields: {
      district,
      store,
      ballot: 'Highest Paxos ballot for which the sender has made a promise.',
      accepted: 'Last proposal that the sender accepted.',
    },
  },
  'genesis.propose': {
    from: 'the proposer, once it has received Paxos promises from a majority',
    to: 'every node',
    via: 'all',
    when: 'Sent once the proposer has accepted and persisted its own proposal, and retried every `retryMs`.',
    fields: {
      district,
      ballot: 'Paxos ballot number of the proposal.',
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
    fields: { district, store, ballot: 'Paxos ballot number of the accepted proposal.' },
  },
  'merge.ask': {
    from: 'a node that may merge into another cluster',
    to: 'every node; only the leader of the target cluster responds',
    via: 'all',
    when: 'Sent when the node receives an announcement from a cluster that takes precedence over its own in a merge. A node that has had no leader for a long time sends the request to any other cluster that it discovers.',
    fields: {
      district,
      wanted: 'Name of the cluster that the sender wants to join.',
      reply,
      store: 'Id of the sender’s store.',
      weight:
        'Twice the number of members of the sender’s cluster, plus one if operators have used it.',
      version:
        'Digest of the sender’s state transfer, and the position of its last log entry. Observers omit it.',
      isLeaderless: 'True if the sender has had no leader for longer than an election can take.',
      storedVoters:
        'The ids of the voters of the sender’s cluster that have a store on disk. Sent by an application’s member that has such a store and no leader.',
      voterCount: 'The number of all voters of that cluster. Sent with `storedVoters`.',
      follows:
        'The digest of the description that the sender’s cabinet runs, and the ids of its flash and dark overrides.',
    },
  },
  'merge.invite': {
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent in response to `merge.ask` if the requester’s state transfer is not committed yet, and in response to each `merge.part` but the last.',
    fields: {
      district,
      store: 'Id of the leader’s store.',
      reply,
      part: 'Number of the requested part, from 0. A leader of release 0.3.0 omits it.',
    },
  },
  'merge.part': {
    from: 'a node that may merge into another cluster',
    to: 'the reply address given in the invitation',
    via: 'one',
    when: 'Sent in response to `merge.invite`. If no invitation follows within `retryMs`, the node repeats `merge.ask`.',
    fields: {
      district,
      store: 'The store id from the invitation.',
      leader: 'The reply address from the invitation.',
      reply,
      version: 'Digest of the state transfer, and the position of the sender’s last log entry.',
      part: 'Number of this part, from 0.',
      isLast: 'True if no part follows.',
      isInherited: 'True if the sender’s cluster keeps no registers.',
      records: 'Commands and descriptions from files, each with the registers that hold it.',
      roster: 'Members of the sender’s cluster.',
      history: 'Entries of the sender’s history.',
      unverified,
      receivedAtMs: 'Set by the receiver: the time of day, with which the history lists conflicts.',
    },
  },
  'merge.offer': {
    from: 'a node that may merge into another cluster',
    to: 'the reply address given in the invitation',
    via: 'one',
    when: 'Sent in response to a `merge.invite` without `part`, and by release 0.3.0. After `retryMs`, the node repeats `merge.ask`.',
    fields: {
      district,
      wanted: 'Name of the cluster that the sender wants to join.',
      store: 'The store id from the invitation.',
      reply,
      version: 'Digest of the state transfer, and the position of the sender’s last log entry.',
      state:
        'The state after the sender’s last log entry, without voters, leases and automatic plans.',
      countdowns: 'The remaining milliseconds of each timed override.',
      unverified,
      receivedAtMs: 'Set by the receiver: the time of day, with which the history lists conflicts.',
    },
  },
  'merge.refuse': {
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request or offer',
    via: 'one',
    when: 'Sent in response to a state transfer that cannot be taken over, and in response to `merge.ask` if the requester was retired.',
    fields: {
      district,
      reason: 'The obstacle, for the operator.',
      records: 'The command that retired the requester, if that is the obstacle.',
      unverified,
    },
  },
  'merge.welcome': {
    from: 'the leader of the cluster that the requester wants to join',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent in response to `merge.ask` once the state transfer is committed, or at once if either side does not support state transfers.',
    fields: {
      district,
      confirmed:
        'Version of the committed state transfer, and a position in the leader’s log that includes it.',
    },
  },
  'detector.beat': {
    from: 'every node; only the leader and the voters if the cluster has more than 16 nodes',
    to: 'every node; in a cluster of more than 16 nodes, voters send their heartbeats only to the leader',
    via: 'both',
    when: 'Sent every `beatMs` once the node has joined a cluster.',
    fields: {
      term,
      leader:
        'Id of the sender’s current leader, which may be the sender itself. After a vote in a leadership transfer, the sender may name the previous leader until it knows the next.',
      store,
      index: 'Last index at which the sender’s log matches the leader’s.',
      commit: 'Commit index of the sender.',
      view: 'Checksum of the leader’s membership list, excluding the leader itself. Only the leader includes this checksum.',
      cannotWrite:
        'True while the sender’s store has failed or hangs. The leader then treats its vote like that of a crashed node. In a cluster of more than 16 nodes, such a learner also sends heartbeats to the leader.',
    },
  },
  'detector.pulse': {
    from: 'a node in a cluster of more than 16 nodes',
    to: 'the peers that monitor the sender, one at a time in round-robin order',
    via: 'one',
    when: 'Sent every `beatMs`.',
    fields: {},
  },
  'detector.probe': {
    from: 'any node',
    to: 'a peer',
    via: 'one',
    when: 'Sent when the node starts monitoring a peer, has received nothing from the peer for half of `heartbeatTimeoutMs`, or detects a connection reset. A probe is also sent when the peer is missing from the leader’s membership list, when another node requests an indirect probe, when the leader doubts that TCP to the peer works, and before the leader promotes a learner. A voter that does not lead probes the other such voters every 20 to 28 s, with the default timing.',
    fields: {
      for: 'Id of the node that requested this indirect probe.',
      wantsBeat:
        'Asks the peer to multicast one heartbeat, so that a voter of a large cluster can check UDP. The peer may ignore the request.',
    },
  },
  'detector.alive': {
    from: 'the probed peer',
    to: 'the probing node',
    via: 'one',
    when: 'Sent immediately in response to a probe. A node that does not respond is declared failed.',
    fields: {
      for: 'Id of the node that requested the indirect probe, copied from the probe.',
      index:
        'Last index at which the sender’s log matches the leader’s. A learner is promoted only if that has reached the leader’s commit index, or is absent.',
      hasSentBeat: 'True if the sender has multicast the heartbeat that the probe asked for.',
    },
  },
  'detector.ask': {
    from: 'any node',
    to: 'up to three other peers',
    via: 'one',
    when: 'Sent when a peer does not respond to a direct probe within `probeTimeoutMs`.',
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
    when: 'Sent when a node declares that a monitored peer has failed. This happens immediately if the peer’s host refuses the connection. It also happens if the peer times out while messages from other nodes still arrive. A running node that is wrongly reported as failed announces itself again. Clusters of up to 16 nodes do not use failure notices, because every node monitors all others.',
    fields: {
      peer: 'Peer that has failed.',
      peerIncarnation: 'Incarnation of the failed peer.',
      reason: 'Human-readable reason why the peer was declared failed.',
    },
  },
  'election.poll': {
    from: 'a voter that has no leader, once its election delay has elapsed',
    to: 'every node',
    via: 'all',
    when: 'Sent when a voter has lost contact with the leader. The voter first waits for `placeSpacingMs` multiplied by its rank among the voters. A pre-vote request does not change the state of any node.',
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
    when: 'Sent immediately in response to a pre-vote request. A node rejects the pre-vote if it has a leader or if its own log is more up to date than the candidate’s.',
    fields: {
      term: 'If the pre-vote is granted, this is the term from the request. Otherwise it is the sender’s current term.',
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
    when: 'Sent once the candidate has persisted its vote for itself. A node becomes a candidate when a majority grants its pre-vote or when the leader transfers leadership to it.',
    fields: {
      term: 'Term of the election.',
      transfer:
        'True if the leader requested this election to transfer its leadership. A node that has a leader ignores vote requests unless `transfer` is true.',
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
    to: 'a voter that has all of the leader’s log entries',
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
    when: 'The leader sends this message when it appends commands, when a node is missing entries, or when the commit index advances and no new entry is available to carry the update. A message that does not fit in a datagram is sent to each node over TCP.',
    fields: {
      term: 'Term of the leader.',
      prevIndex: 'Index of the entry that precedes `entries`.',
      prevTerm: 'Term of the entry at `prevIndex`.',
      entries: 'Log entries, in index order. The list may be empty.',
      commit: 'Commit index of the leader.',
      ordersInForce:
        'Set if committed entries that give or end overrides are sent again: the digests of the overrides that are in force at the receiver’s intersection at index `commit`. Until the receiver has reached that index, it adopts no other override.',
      hasMore:
        'Set if entries are sent again and further ones follow. The receiver may request those at once with `replica.nack`.',
    },
  },
  'replica.ack': {
    from: 'a voter',
    to: 'the leader',
    via: 'one',
    when: 'Sent once the voter has persisted new entries from the leader, and repeated if the leader resends those entries.',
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
    when: 'Sent when received entries are not contiguous with the node’s log, or when the leader’s heartbeat shows that entries are missing. A node requests missing entries at most once per `repairMs`.',
    fields: {
      term,
      index:
        'Last index at which the sender’s log may match the leader’s. The sender reports its last log index if entries are missing, or its commit index if entries conflict.',
      lost: 'Index of the last committed entry that the sender has but the leader lacks, if any. If `lost` is set, the leader reports the data loss and sends no entries in response.',
      isMember:
        'Set together with `lost` by a sender that is not an observer. A leader that is the only voter then continues under a new cluster name.',
    },
  },
  'replica.fetch': {
    from: 'a node that has no replicated state or has received part of a snapshot',
    to: 'the leader',
    via: 'one',
    when: 'Sent after the node joins a cluster that it did not bootstrap, and after it receives each snapshot chunk except the last. The request is retried every `retryMs`.',
    fields: {
      term,
      index: 'Log index of the requested snapshot, or 0 to request the latest snapshot.',
      offset: 'Number of characters of the snapshot that the node has already received.',
      chars: 'Length of the requested chunk, from 8,192 (the default) to 65,536 characters.',
    },
  },
  'replica.chunk': {
    from: 'the leader',
    to: 'a node that requests a snapshot or lacks entries that are no longer in the log',
    via: 'one',
    when: 'Sent immediately when a node requests a snapshot or needs log entries that have been compacted.',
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
    from: 'any node, or an operator’s CLI command',
    to: 'the leader',
    via: 'one',
    when: 'Sent to request that a command be appended to the log.',
    fields: {
      ticket: 'Request id, which the response echoes.',
      command: 'Command to append.',
      commit:
        'Commit index of the sender. The leader does not append an admission again that the sender will find after this index.',
    },
  },
  'replica.answer': {
    from: 'the node that received the command',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `replica.propose`. An accepted command has been appended to the leader’s log, but is not yet committed.',
    fields: {
      ticket: 'Request id, copied from the request.',
      index: 'Index of the command in the log.',
      problems:
        'Reasons why the command was rejected. The list is empty if the command was accepted.',
      transient: 'True if the command may be retried.',
      code: 'Code of a rejection that a program can act on. `ordersChanged`: the overrides that a conditional order displaces have changed.',
    },
  },
  'lease.renew': {
    from: 'the leader',
    to: 'every node',
    via: 'all',
    when: 'Sent when the leader must serve a read and has no valid read lease. While reads are pending, the leader tries to renew the lease up to three times, at intervals of `retryMs`.',
    fields: { term, round: 'Sequence number of the lease renewal.' },
  },
  'lease.grant': {
    from: 'a voter whose term equals the term of the request',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `lease.renew`. A voter whose term differs from the leader’s does not respond.',
    fields: {
      term,
      round: 'Sequence number of the lease renewal, copied from the request.',
      store,
    },
  },
  'timekeeper.ask': {
    from: 'any node except the leader',
    to: 'the leader',
    via: 'one',
    when: 'The first three time requests are sent at intervals of one tenth of `timeSyncMs`. Later requests are sent every `timeSyncMs`.',
    fields: {
      sentMs: 'Time on the sender’s monotonic clock, in milliseconds.',
      heard:
        'The term and cluster time from the leader’s latest clock synchronisation response (`timekeeper.tell`) in this term. By echoing them, the sender proves that it was a cluster member at that time. A node omits the field until all its right-of-way leases from a previous cluster have expired.',
      host: 'The local time on the sender’s host: its lead over cluster time (`aheadMs`), and its offset from UTC (`zoneMs`). Absent while that clock is unset, or the sender does not know the cluster time of this term.',
      local:
        'The local time that the sender uses, in the same form, if it is confirmed. A leader without a confirmed time adopts it.',
    },
  },
  'timekeeper.tell': {
    from: 'the leader',
    to: 'the requesting node',
    via: 'one',
    when: 'Sent immediately in response to `timekeeper.ask`.',
    fields: {
      term,
      sentMs: 'Time at which the request was sent, copied from the request.',
      groupMs: 'Cluster time at which the response was sent, in milliseconds.',
      life: 'Incarnation of the requesting node.',
      local:
        'The time base, in the form of the request’s `host`. Cycles count from its midnight if every member has the feature `timeBase`. Absent while no host’s clock is set.',
      isConfirmed:
        'True if `local` continues a time on which a majority of the clocks has agreed. Otherwise a node that has such a time keeps it.',
    },
  },
  'calls.ask': {
    from: 'a voter, the node of a call’s intersection, a node that does not know a call’s age, or a leader that has inherited a call',
    to: 'the leader, or from the leader to other members; only to nodes with the feature `callCountdowns`',
    via: 'one',
    when: 'Sent when the call is applied, and repeated every 250 ms until its age is settled.',
    fields: { sentMs: 'Time on the sender’s monotonic clock, in milliseconds.' },
  },
  'calls.tell': {
    from: 'a node with the feature `callCountdowns`',
    to: 'the node that asked',
    via: 'one',
    when: 'Sent immediately. The receiver ignores a response that takes more than 2 s.',
    fields: {
      sentMs: 'Copied from the request.',
      commit: 'Commit index of the sender.',
      calls:
        'The calls over the network. Each has been in force without a renewal from `index` to `commit`, and expires in `leftMs` milliseconds, if the sender knows. A preemption starts in `startsInMs` milliseconds, which is negative once it has begun, and which a renewal does not postpone.',
    },
  },
  'demand.tell': {
    from: 'a follower at a shared intersection',
    to: 'the leader',
    via: 'one',
    when: 'Sent as soon as pedestrians are waiting or the node’s lamps become unavailable. The report is repeated every `retryMs` and after each leader change. A final report is sent when no pedestrians are waiting and the lamps are available.',
    fields: {
      intersection,
      calls: 'Signal groups with pedestrian calls.',
      isDark: 'True if the node cannot currently control its lamps.',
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
        'Traffic measurements for each signal group, averaged over five to ten minutes. `perHour` is the flow in vehicles per hour. `used` is the fraction of time in which the signal group was green and vehicles were leaving its busiest lane.',
    },
  },
  'arrivals.forecast': {
    from: 'a node with sensors, or a gateway that relays the forecast from another district',
    to: 'every node',
    via: 'all',
    when: 'Sent every two seconds while vehicles are departing or an approach has queue spillback. An empty message is sent when neither condition holds any longer. A node with outbound links repeats it once a minute.',
    fields: {
      intersection:
        'Id of the intersection from which the vehicles depart. The intersection may belong to another district if the district file lists it in `borders`.',
      streets:
        'For each neighbouring intersection, the vehicles that will depart towards it during the current green intervals. `departS` gives the time until each departure, in seconds.',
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
      alarmChanges: 'True if the nodes should also send `node.alarms` whenever an alarm changes.',
      forecast: 'True if the nodes should also send `node.forecast`.',
      stateFrom: 'The node that should also respond with `node.state`.',
    },
  },
  'phases.tell': {
    from: 'a node that serves an intersection',
    to: 'the reply address given in the request',
    via: 'one',
    when: 'Sent immediately in response to `phases.ask`. For the next `forMs` milliseconds, the status is also sent whenever a stage turns green, the control mode changes or the node applies a committed plan or call for its intersection. Only the eight most recent subscribers receive status updates.',
    fields: {
      intersection,
      moment:
        'Trigger of the status report. `asked`: an operator requested the status, or the control mode changed. `taken`: the node applied a committed plan or call. `lit`: a stage turned green.',
      mode: 'Control mode of the intersection.',
      reason: 'Why the intersection is not under adaptive control.',
      stage: 'Stage that is currently green.',
      plan: 'Plan that the intersection follows.',
      call: 'Preemption or priority call that the current green serves.',
    },
  },
};
