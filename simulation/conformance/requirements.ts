/**
 * The protocol requirements for a node of any implementation. Each is one sentence with a reference
 * to the section of docs/reference/protocol.md that specifies it. The conformance test checks only these
 * requirements.
 */

/**
 * A reference to docs/reference/protocol.md: a section title and, for the `Life cycle` section, a step
 * number.
 */
export interface SpecLocation {
  readonly section: 'Bytes' | 'The contract' | 'Life cycle' | 'Messages';
  readonly step?: number;
  /** The message type, for a requirement in the `Messages` section. */
  readonly message?: string;
}

export interface Requirement extends SpecLocation {
  readonly text: string;
}

const bytesRequirement = (text: string): Requirement => ({ section: 'Bytes', text });
const lifeCycleRequirement = (number: number, text: string): Requirement => ({
  section: 'Life cycle',
  step: number,
  text,
});

export const requirements = {
  form: bytesRequirement('Every message matches its schema and fits into a datagram or a frame'),
  header: bytesRequirement(
    'The node’s incarnation and store id never change, and its timestamps are in seconds',
  ),
  counter: bytesRequirement(
    'The node’s message counter increases with every message, regardless of the recipient',
  ),
  repeated: bytesRequirement(
    'The node ignores a message whose counter value it has already received',
  ),
  window: bytesRequirement(
    'The node accepts a reordered message, unless its counter is 1024 or more below the highest counter received',
  ),
  unknown: bytesRequirement(
    'The node ignores unknown fields, and tolerates unknown types and malformed messages',
  ),
  frames: bytesRequirement('The node acknowledges frames and keeps its connections open'),
  contract: {
    section: 'The contract',
    text: 'The node announces the digest of the cluster configuration',
  },
  joins: lifeCycleRequirement(
    1,
    'The node announces the phase `joining` at least twice and then the phase `member`; each of these announcements requests a reply (`asks`)',
  ),
  asked: lifeCycleRequirement(
    1,
    'The node responds to an announcement that requests a reply (`asks`)',
  ),
  challenged: lifeCycleRequirement(
    1,
    'The node responds with its store id to a challenge from a node with the same id',
  ),
  group: lifeCycleRequirement(
    2,
    'The node joins the cluster that its peers announce, and then announces itself as a member of that cluster',
  ),
  strangers: lifeCycleRequirement(
    2,
    'The node ignores messages from other clusters and from earlier incarnations',
  ),
  beats: lifeCycleRequirement(3, 'The node multicasts a heartbeat every `beatMs` milliseconds'),
  probed: lifeCycleRequirement(
    3,
    'The node responds to a probe immediately and copies the probe’s `for` field into the response',
  ),
  helps: lifeCycleRequirement(
    3,
    'The node probes a peer on request, and sends an indirect ack if the peer responds',
  ),
  follows: lifeCycleRequirement(
    4,
    'The node follows the leader of its own term or of a higher term, and adopts that term',
  ),
  keeps: lifeCycleRequirement(
    4,
    'The node keeps following a leader whose heartbeats arrive on time',
  ),
  resigned: lifeCycleRequirement(4, 'The node stops following a leader that has stepped down'),
  silence: lifeCycleRequirement(
    4,
    'The node stops following a leader that has sent no message for `leaderSilenceMs` milliseconds',
  ),
  fetches: lifeCycleRequirement(
    5,
    'The node requests the snapshot from the leader at offset 0, and retries every `retryMs` milliseconds',
  ),
  parts: lifeCycleRequirement(
    5,
    'The node requests the next snapshot chunk and reassembles the chunks',
  ),
  empty: lifeCycleRequirement(5, 'The node accepts no log entries before it has the snapshot'),
  gap: lifeCycleRequirement(
    6,
    'If received entries would leave a gap in its log, the node leaves the log unchanged and requests the entries after its last entry',
  ),
  contradiction: lifeCycleRequirement(
    6,
    'On a log conflict, the node requests the entries after its commit index',
  ),
  replaces: lifeCycleRequirement(
    6,
    'The node replaces its log entries with the leader’s, starting at the first entry whose term differs',
  ),
  anew: lifeCycleRequirement(
    6,
    'When the leader changes, the node resets its match index to its commit index',
  ),
  commits: lifeCycleRequirement(
    6,
    'The node applies entries up to the leader’s commit index or its own match index, whichever is lower',
  ),
  lost: lifeCycleRequirement(
    6,
    'The node requests missing entries when the leader’s heartbeat reports a log index above the node’s match index',
  ),
  stale: lifeCycleRequirement(6, 'The node ignores log entries sent in an older term'),
  admits: lifeCycleRequirement(
    7,
    'The node requests admission with its id and store id, and retries every `retryMs` milliseconds',
  ),
  features: lifeCycleRequirement(
    7,
    'The node lists every required feature in its announcements and in its admission request',
  ),
  admitted: lifeCycleRequirement(7, 'The node stops requesting admission once it is admitted'),
  learner: lifeCycleRequirement(8, 'The node sends no acknowledgements until it is a voter'),
  voter: lifeCycleRequirement(
    8,
    'The node acts as a voter as soon as the `voters.change` entry is in its log',
  ),
  acknowledges: lifeCycleRequirement(
    8,
    'The node acknowledges entries that pass the consistency check, including entries that it already has',
  ),
  honest: lifeCycleRequirement(8, 'The node never acknowledges an index above its match index'),
  led: lifeCycleRequirement(9, 'The node grants no pre-vote while it has a leader'),
  late: lifeCycleRequirement(
    9,
    'When the node loses its leader, it grants a pre-vote that it had rejected because it still had a leader',
  ),
  leans: lifeCycleRequirement(
    9,
    'While the node has no leader, it grants a pre-vote to a candidate with a higher term and an up-to-date log',
  ),
  polled: lifeCycleRequirement(9, 'A pre-vote request does not change the node’s state'),
  heeds: lifeCycleRequirement(
    9,
    'While the node has a leader, it ignores vote requests other than leadership transfers',
  ),
  transfer: lifeCycleRequirement(
    9,
    'While the node has a leader, it votes in a leadership transfer only if the candidate’s log is up to date',
  ),
  votes: lifeCycleRequirement(
    9,
    'The node votes only for a candidate whose log is up to date; logs are compared by last term and then by last index',
  ),
  enters: lifeCycleRequirement(
    9,
    'The node adopts the higher term of a vote request even if it rejects the request',
  ),
  once: lifeCycleRequirement(9, 'The node votes for at most one candidate in each term'),
  again: lifeCycleRequirement(9, 'The node gives the same response to a repeated vote request'),
  old: lifeCycleRequirement(
    9,
    'The node rejects a vote request from an older term and responds with its own term',
  ),
  terms: lifeCycleRequirement(9, 'The node’s term never decreases'),
  alone: lifeCycleRequirement(9, 'The node never acts as leader without a majority of the votes'),
  lease: {
    section: 'Messages',
    message: 'lease.grant',
    text: 'A voter grants a lease only for its current term',
  },
  order: {
    section: 'Life cycle',
    text: 'The node responds to a random message sequence in the same way as the reference node',
  },
  leaves: lifeCycleRequirement(10, 'The node sends `membership.goodbye` twice when it stops'),
} as const satisfies Readonly<Record<string, Requirement>>;

export type RequirementId = keyof typeof requirements;

/** Formats a location in docs/reference/protocol.md for display in a table. */
export const formatSpecLocation = ({ section, step: number, message }: SpecLocation): string =>
  [section, number, message].filter((part) => part !== undefined).join(' ');
