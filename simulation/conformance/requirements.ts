/**
 * The requirements for a node of any implementation: one sentence each, with the place in
 * docs/protocol.md that states it. The conformance run checks nothing else.
 */

/** Where docs/protocol.md states it: a section, and within `Life cycle` a step. */
export interface Place {
  readonly section: 'Bytes' | 'The contract' | 'Life cycle' | 'Messages';
  readonly step?: number;
  /** Within `Messages`, the message type. */
  readonly message?: string;
}

export interface Requirement extends Place {
  readonly says: string;
}

const bytes = (says: string): Requirement => ({ section: 'Bytes', says });
const step = (number: number, says: string): Requirement => ({
  section: 'Life cycle',
  step: number,
  says,
});

export const requirements = {
  form: bytes('Every message matches the schemas and fits a datagram or a frame'),
  header: bytes('Its incarnation and store never change, and its timestamp is in seconds'),
  counter: bytes('Its counter grows with every message, whoever receives it'),
  repeated: bytes('It ignores a message whose counter it has already received'),
  window: bytes('It accepts a message that was overtaken, but none that is 1024 behind'),
  unknown: bytes('It ignores unknown fields, and survives unknown types and invalid messages'),
  frames: bytes('It acknowledges frames and keeps connections open'),
  contract: { section: 'The contract', says: 'It announces the digest of the contract' },
  joins: step(1, 'It announces itself as joining at least twice, then as member, and always asks'),
  asked: step(1, 'It answers an announcement that asks'),
  challenged: step(1, 'It answers a challenge under its own id with its store'),
  group: step(2, 'It takes the group that is announced to it, and announces itself again in it'),
  strangers: step(2, 'It ignores messages of other groups and of earlier incarnations'),
  beats: step(3, 'It multicasts a heartbeat every beatMs'),
  probed: step(3, 'It answers a probe at once, with its `for`'),
  helps: step(3, 'When asked, it probes a peer, and vouches for a peer that answers'),
  follows: step(4, 'It follows the leader of its term, or of a higher one, which it enters'),
  keeps: step(4, 'It keeps a leader whose heartbeats arrive in time'),
  resigned: step(4, 'It stops following a leader that says it no longer leads'),
  silence: step(4, 'After leaderSilenceMs without a message from its leader it has none'),
  fetches: step(5, 'It asks the leader for the state from the beginning, and again every retryMs'),
  parts: step(5, 'It puts the parts of the state together, and asks for the next one'),
  empty: step(5, 'It accepts no entries before it has the state'),
  gap: step(6, 'After a gap it changes nothing, and asks for the entries after its last one'),
  contradiction: step(
    6,
    'Where an entry contradicts its log, it asks for the entries after its commit',
  ),
  replaces: step(6, 'From the first entry of another term on, it replaces its own'),
  anew: step(6, 'Of a new leader’s log, only committed entries match'),
  commits: step(6, 'It applies entries up to `commit` or to what matches, whichever is lower'),
  lost: step(6, 'It asks for entries when its leader’s heartbeat is ahead of what matches'),
  stale: step(6, 'Entries of an older term change nothing'),
  admits: step(7, 'It proposes its admission with id and store, and again every retryMs'),
  admitted: step(7, 'It stops proposing its admission once it is admitted'),
  learner: step(8, 'It acknowledges nothing while it is no voter'),
  voter: step(8, 'It is a voter as soon as the entry is in its log'),
  acknowledges: step(8, 'It acknowledges entries that follow, also those that it already had'),
  honest: step(8, 'It never acknowledges more than what matches'),
  led: step(9, 'While it has a leader, it grants no poll'),
  late: step(9, 'It grants a poll that it refused because of a leader when it loses that leader'),
  leans: step(
    9,
    'Without a leader it grants a poll of a higher term whose log is not behind its own',
  ),
  polled: step(9, 'A poll changes nothing'),
  heeds: step(9, 'While it has a leader, it ignores a claim that is no transfer'),
  transfer: step(
    9,
    'While it has a leader, it grants a transfer unless that log is behind its own',
  ),
  votes: step(
    9,
    'It votes only for a log that is not behind its own: by last term, then by length',
  ),
  enters: step(9, 'It enters the higher term of a claim that it refuses'),
  once: step(9, 'It votes once in a term'),
  again: step(9, 'It answers the same claim as before'),
  old: step(9, 'It refuses a claim of an older term, with its own term'),
  terms: step(9, 'Its term never decreases'),
  alone: step(9, 'It never leads without a majority'),
  lease: {
    section: 'Messages',
    message: 'lease.grant',
    says: 'A voter grants a lease in its term',
  },
  order: {
    section: 'Life cycle',
    says: 'With messages in random order, it answers as the machines do',
  },
  leaves: step(10, 'It says goodbye twice'),
} as const satisfies Readonly<Record<string, Requirement>>;

export type RequirementId = keyof typeof requirements;

/** The place as text for a table. */
export const placeText = ({ section, step: number, message }: Place): string =>
  [section, number, message].filter((part) => part !== undefined).join(' ');
