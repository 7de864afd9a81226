/**
 * Tests how a node joins a cluster: it announces itself, fetches a snapshot, requests admission and
 * becomes a voter.
 */
import type { Message, MessageType } from '../../protocol/cluster/event.ts';
import { contractDigest } from '../../protocol/district/timing.ts';
import { checkAnswer, checkBeat, exchange, PATIENCE_MS } from './exchange.ts';
import { isOfType, type ReceivedMessage } from './recorder.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Thrown if no node announces the target address, or if that node already belongs to another
 * cluster.
 */
export class AbsentError extends Error {}

const ofType = <K extends MessageType>({ received }: Session, type: K) =>
  received.flatMap((one) => (isOfType(one, type) ? [one] : []));

const announcements = (session: Session) => ofType(session, 'membership.announce');

/** Waits until a node announces the target address and joins the fake cluster. */
export function* waitForNode(session: Session, waitMs: number): Script {
  const { cluster, recorder, verdicts } = session;
  const { joinAnnounceMs, discoveryMs } = cluster.timing;
  const openedMs = session.now;
  const isMet = yield* session.until(waitMs, () => recorder.subject !== undefined);
  if (!isMet) throw new AbsentError(`no node announced this address within ${waitMs / 1000} s`);
  const isForeign = ({ message }: ReceivedMessage) =>
    message.group !== '' && message.group !== cluster.name;
  const isOurs = (one: ReceivedMessage) => one.message.group === cluster.name;
  const limitMs = joinAnnounceMs * 8 + discoveryMs + PATIENCE_MS;
  yield* session.until(limitMs, () =>
    announcements(session).some((one) => isOurs(one) || isForeign(one)),
  );
  const foreign = announcements(session).find(isForeign);
  if (foreign) {
    const remedy =
      'restart it while this command is running, or set `expect: 3` in its district file';
    throw new AbsentError(
      `the node already belongs to cluster ${foreign.message.group}: ${remedy}`,
    );
  }
  const digest = contractDigest(session.options.district.contract);
  const [first] = announcements(session);
  const one = first?.message.contract;
  verdicts.check(
    'contract',
    one === digest,
    () => `the node announced the digest ${one}; expected ${digest}`,
  );
  session.startReference();
  const isTaken = yield* session.until(PATIENCE_MS, () =>
    announcements(session).some((one) => isOurs(one) && one.message.asks),
  );
  verdicts.check(
    'group',
    isTaken,
    () => `the node sent no announcement for cluster ${cluster.name} with \`asks\` set`,
  );
  // If the node started before the test, the test may have missed its first announcements.
  const joining = announcements(session).filter(({ message }) => message.phase === 'joining');
  const isLater = first !== undefined && first.message.at - openedMs > joinAnnounceMs * 2;
  if (isLater || joining.length > 1) checkJoining(session);
  else verdicts.skip('joins', 'the node was already running; start it after this command');
}

const checkJoining = (session: Session): void => {
  const all = announcements(session).map(({ message }) => message);
  const settled = all.findIndex(({ phase }) => phase === 'member');
  const before = all.slice(0, settled);
  const isRight =
    settled >= 2 &&
    before.every(({ phase, asks }) => phase === 'joining' && asks) &&
    all[settled]?.asks === true;
  const words = all.map(({ phase, asks }) => (asks ? `${phase} (with asks)` : phase));
  session.verdicts.check(
    'joins',
    isRight,
    () => `the node announced the phases ${words.join(', ')}`,
  );
};

/**
 * Tests that the node follows the leader, fetches the snapshot in chunks, and accepts no log
 * entries until the snapshot is complete.
 */
export function* stateTransfer(session: Session): Script {
  const { cluster, verdicts } = session;
  const { log, timing, term } = cluster;
  const [a] = cluster.peers;
  yield* session.pause(timing.beatMs * 1.5);
  yield* checkBeat(session, ['follows']);
  const fetches = () => ofType(session, 'replica.fetch');
  const isFetch = (index: number, offset: number) => (one: ReturnType<typeof fetches>[number]) =>
    one.peer === a && one.message.index === index && one.message.offset === offset;
  const asks = () => fetches().filter(isFetch(0, 0)).length;
  yield* session.until(timing.retryMs * 3 + PATIENCE_MS, () => asks() > 1);
  verdicts.check(
    'fetches',
    asks() > 1,
    () => `the node requested the snapshot ${asks()} times; requests: ${wordsOf(fetches())}`,
  );
  log.append(term);
  yield* checkAnswer(session, ['empty', 'learner'], a, log.prepare(term, log.base.index, 1));
  yield* checkBeat(session, ['empty']);
  const { index, term: indexTerm, state } = log.base;
  const text = JSON.stringify(state);
  const half = Math.ceil(text.length / 2);
  const part = (offset: number, data: string): Message => ({
    type: 'replica.chunk',
    term,
    index,
    indexTerm,
    offset,
    total: text.length,
    data,
  });
  session.ask(a, part(0, text.slice(0, half)), 'one');
  const isNext = yield* session.until(PATIENCE_MS, () => fetches().some(isFetch(index, half)));
  const detail = () =>
    `the node requested ${wordsOf(fetches())}; expected offset ${half} of snapshot ${index}`;
  verdicts.check('parts', isNext, detail);
  session.ask(a, part(half, text.slice(half)), 'one');
  yield* checkBeat(session, ['parts']);
}

const wordsOf = (fetches: readonly { message: { index: number; offset: number } }[]): string =>
  fetches
    .map(({ message: { index, offset } }) => `offset ${offset} of snapshot ${index}`)
    .join(', ') || 'nothing';

const admissions = (session: Session) =>
  ofType(session, 'replica.propose').filter(
    ({ message }) => message.command.kind === 'district.admit',
  );

/**
 * Tests that the node retries its admission request, then admits the node and promotes it to voter.
 * Returns the time at which the admission was committed.
 */
export function* admission(session: Session): Script<number> {
  const { cluster, verdicts } = session;
  const { log, timing, term } = cluster;
  const [a] = cluster.peers;
  const { id: node, store } = session.subject;
  const count = () => admissions(session).length;
  yield* session.until(timing.retryMs * 3 + PATIENCE_MS, () => count() > 1);
  const asked = admissions(session).at(-1);
  const command = asked?.message.command;
  const isItself =
    command?.kind === 'district.admit' && command.node === node && command.store === store;
  const words = () =>
    `the node requested admission ${count()} times; last command: ${JSON.stringify(command)}`;
  verdicts.check('admits', count() > 1 && isItself && asked?.peer === a, words);
  const from = log.base.index;
  log.append(term, isItself ? command : { kind: 'district.admit', node, store, links: [] });
  const index = log.end.lastIndex;
  if (asked) {
    const { ticket } = asked.message;
    session.ask(
      a,
      { type: 'replica.answer', ticket, index, problems: [], transient: false },
      'one',
    );
  }
  yield* checkAnswer(session, ['learner'], a, log.prepare(term, from, index - from), 'one');
  log.commit = index;
  yield* exchange(session, a, cluster.beatOf(a));
  yield* checkBeat(session, ['commits']);
  const committedMs = session.now;
  const others = cluster.peers.map((part) => ({ node: part.id, store: part.store }));
  const voters = [...others, { node, store }].sort((x, y) => (x.node < y.node ? -1 : 1));
  log.append(term, { kind: 'voters.change', voters });
  yield* checkAnswer(session, ['voter', 'acknowledges'], a, log.prepare(term, index, 1));
  log.commit = log.end.lastIndex;
  yield* exchange(session, a, cluster.beatOf(a));
  yield* checkBeat(session, ['commits']);
  return committedMs;
}

/** Checks that the node stopped requesting admission after it was admitted. */
export const checkAdmitted = (session: Session, committedMs: number): void => {
  const { retryMs } = session.cluster.timing;
  const isLong = session.now - committedMs > retryMs * 2;
  const more = admissions(session).filter(({ message: { at } }) => at > committedMs + retryMs / 2);
  const detail = () =>
    `the node requested admission ${more.length} more times after it was admitted`;
  if (isLong) session.verdicts.check('admitted', more.length === 0, detail);
};
