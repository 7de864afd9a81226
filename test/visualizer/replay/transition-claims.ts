/** The part of the oracle that judges the panel "Last transition" of the `election` chart. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';

export interface ShownTransition {
  readonly atMs: number;
  readonly from: unknown;
  readonly to: unknown;
  readonly cause: string;
  /** The cause in the `state` line that the drawing shows. Several lines can have the same time. */
  readonly lineCause: string | undefined;
  /** The node's term in the drawing. A node that resumes can repeat a line in successive terms. */
  readonly term: number | undefined;
}

/** What the journal shows of one transition. */
interface Evidence {
  /** The type of the message that the `state` line names as its cause. */
  readonly message: string | undefined;
  /** The reason that the node has given since its previous state for losing a leader. */
  readonly loss: string;
  readonly hasAdvanced: boolean;
  readonly hasVoted: boolean;
}

const MESSAGES = {
  'RequestVote response with': 'election.vote',
  'A vote arrived': 'election.vote',
  'RequestVote(?::| with| in)': 'election.claim',
  'PreVote rejection': 'election.lean',
  "Heartbeat (?:from|with)|The leader's heartbeat": 'detector.beat',
  AppendEntries: 'replica.prepare',
  TimeoutNow: 'election.handover',
};

/** Every pattern that matches the cause must hold, and one must match. */
const CAUSES: readonly (readonly [RegExp, (evidence: Evidence) => boolean])[] = [
  ...Object.entries(MESSAGES).map(
    ([words, type]) =>
      [new RegExp(`^(?:${words})`), ({ message }: Evidence) => message === type] as const,
  ),
  [/higher term/, ({ hasAdvanced }) => hasAdvanced],
  [/voter with a newer log/, ({ hasAdvanced }) => !hasAdvanced],
  [/^(Heartbeat|Election|PreVote|RequestVote) timeout/, ({ message }) => message === undefined],
  [/^Heartbeat timeout/, ({ loss }) => /^no heartbeat for \d+ ms$/.test(loss)],
  [/^The failure detector suspects/, ({ loss }) => /^connection refused|φ/.test(loss)],
  [/^The leader has left/, ({ loss }) => /reported by|probes|shutdown|restarted/.test(loss)],
  [/^The leader lacks/, ({ loss }) => loss.includes('lacks committed')],
  [/^CheckQuorum failed/, ({ loss, message }) => loss.includes('lost contact') && !message],
  [/^The leader cannot commit/, ({ loss }) => /^stepped down: (?!lost|the local)/.test(loss)],
  [/^The local clock jumped/, ({ loss }) => loss.includes('local clock')],
  [/^The vote is on disk/, ({ hasVoted }) => hasVoted],
  [/^Withholds the vote/, ({ hasVoted }) => !hasVoted],
  // Each of these is the only way between its two states.
  [/^(A majority has|The term and the vote are on disk|The voter set is known)/, () => true],
];

const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** `own` has the lines of the node, and `stepMs` is the latest time that the step can show. */
export const checkTransition = (
  { atMs, from, to, cause, lineCause, term }: ShownTransition,
  own: readonly JournalLine[],
  stepMs: number,
): string[] => {
  if (atMs > stepMs) return ['is in the future'];
  const states = own.flatMap((line) =>
    line.kind === 'state' && line.machine === 'election' ? line : [],
  );
  const fitting = states.filter(
    (line, i) =>
      line.t === atMs &&
      line.cause === lineCause &&
      isSame(line.value, to) &&
      isSame(states[i - 1]?.value, from),
  );
  const termStart = own.findIndex(
    (l) => l.kind === 'fact' && l.event.type === 'election.advanced' && l.event.term === term,
  );
  const shown = fitting.find((line) => own.indexOf(line) > termStart) ?? fitting[0];
  const k = shown ? states.indexOf(shown) : -1;
  const [previous, state, next] = [states[k - 1], states[k], states[k + 1]];
  if (!previous || !state) return ['is not in the journal at that time'];
  const facts = own
    .slice(own.indexOf(previous), own.indexOf(state))
    .flatMap((line) => (line.kind === 'fact' ? line.event : []));
  const heard = own.find((l) => l.kind === 'heard' && `${l.peer} ${l.id}` === state.cause);
  // An excerpt may lack the message, and then nothing is known of the trigger.
  if (state.cause !== undefined && !heard) return [];
  const evidence: Evidence = {
    message: heard?.kind === 'heard' ? heard.type : undefined,
    loss: facts.flatMap((one) => (one.type === 'election.lost' ? one.reason : [])).at(-1) ?? '',
    hasAdvanced: facts.some(({ type }) => type === 'election.advanced'),
    hasVoted: own
      .slice(own.indexOf(state), next && own.indexOf(next))
      .some((l) => l.kind === 'said' && l.type === 'election.vote' && l.cause === state.cause),
  };
  const claims = CAUSES.filter(([pattern]) => pattern.test(cause));
  const isTrue = claims.length > 0 && claims.every(([, holds]) => holds(evidence));
  // A node that is the only voter passes through several states at once.
  const isChain = /^One or more.* A majority has/.test(cause);
  return isChain || (isTrue && !cause.startsWith('One or more')) ? [] : [`was not “${cause}”`];
};
