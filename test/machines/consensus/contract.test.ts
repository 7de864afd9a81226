/**
 * Tests the events, log commands and storage writes that the cluster configuration machine
 * (`contract`) emits.
 */
import { describe, expect, test } from 'vitest';
import { type ContractInput, contractMachine } from '../../../machines/consensus/contract.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import { Play } from '../play.ts';
import { isPlain, prove, type Row, type Step, takeAll } from '../table.ts';
import { agreed, change, first, prepare, ready, second, switching } from './contract-words.ts';
import { elected, lost } from './log-words.ts';

type Said = Step<typeof contractMachine>;
const { retryMs, settleMs } = first;
const input = {
  id: 'b',
  store: 'sb',
  timing: first,
  filed: first,
  isObserver: false,
  agreed: null,
};
const formed = { type: 'genesis.formed' as const, group: 'g' };
const restored = (...commands: Command[]) => ({
  type: 'replica.restored' as const,
  index: 3,
  term: 1,
  state: agreed(...commands),
});
const committed = (command: Command): Said => ({
  type: 'replica.committed',
  index: 4,
  term: 1,
  command,
});
const written = (ticket: number): Said => ({
  type: 'storage.written',
  owner: 'contract',
  ticket,
});
const joined = (peer: string): Said => ({
  type: 'membership.joined',
  peer,
  peerIncarnation: 1,
  store: `s${peer}`,
  host: 'h',
  port: 1,
});
const left = (peer: string): Said => ({
  type: 'membership.left',
  peer,
  how: 'failed',
  reason: '',
});
const asks = (command: Command) => ({ type: 'replica.request', owner: 'contract', command });
const writes = (ticket: number) => ({
  type: 'storage.write',
  owner: 'contract',
  ticket,
  puts: [{ key: 'contract', value: { group: 'g' } }],
});
const told = (rest: object) => ({ type: 'contract.changed', ...rest });

/** Starts node b in a cluster with members a, b and c. Only a is in its view. */
const START: Said[] = [formed, restored(), joined('a'), joined('c'), left('c')];
const played = (rest: Partial<ContractInput> = {}) =>
  new Play(contractMachine, { ...input, ...rest });
const rows = (...table: Row<typeof contractMachine>[]) => {
  prove(() => {
    const play = played();
    takeAll(play, START);
    return play;
  }, table);
};

describe('a prepared cluster configuration', () => {
  rows(
    {
      proves: 'is persisted and reported to the other machines, with the active timing unchanged',
      when: committed(prepare()),
      says: [told({ timing: first, former: [], next: second, changes: [] }), writes(1)],
    },
    {
      proves: 'is acknowledged only after it is persisted',
      given: [committed(prepare()), retryMs * 3],
      when: written(1),
      says: [asks(ready('b'))],
    },
    {
      proves: 'is acknowledged repeatedly until the acknowledgement is committed',
      given: [committed(prepare()), written(1)],
      when: retryMs * 2,
      says: [asks(ready('b')), asks(ready('b'))],
    },
    {
      proves: 'is not acknowledged again once the acknowledgement is committed',
      given: [committed(prepare()), written(1), committed(ready('b'))],
      when: retryMs * 5,
      says: [],
    },
    {
      proves: 'is also restored from a snapshot',
      when: restored(prepare()),
      says: [told({ timing: first, next: second }), writes(1)],
    },
  );

  test('is not acknowledged by an observer', () => {
    const play = played({ isObserver: true });
    takeAll(play, [...START, committed(prepare())]);
    expect([...play.hear(written(1) as never), ...play.pass(retryMs * 3)]).toEqual([]);
  });
});

describe('the leader', () => {
  const HALF: Said[] = [elected('b', 2), committed(prepare()), committed(ready('b'))];
  const switched = (...absent: string[]) => asks(switching(second, ...absent));
  const switches = (said: readonly { type: string }[]) =>
    said.filter((one) => one.type === 'replica.request').slice(0, 1);
  const askedIn = (steps: Said[], ms: number) => {
    const play = played();
    takeAll(play, [...START, ...steps]);
    return switches(play.pass(ms));
  };

  test('proposes nothing while no change is pending', () => {
    expect(played().hear(elected('b', 2) as never)).toEqual([]);
    expect(askedIn([elected('b', 2)], 60_000)).toEqual([]);
  });

  test('proposes the switch when all members in its view are ready, and lists the absent members', () => {
    expect(askedIn([...HALF, committed(ready('a'))], settleMs * 2)).toMatchObject([switched('c')]);
  });

  test('waits indefinitely for a live member that is not ready', () => {
    expect(askedIn(HALF, 60_000)).toEqual([]);
  });

  test('proposes the switch once a member that is not ready has left the view', () => {
    expect(askedIn([...HALF, left('a')], settleMs * 2)).toMatchObject([switched('a', 'c')]);
  });

  test('waits settleMs for absent members, and restarts the wait in each term', () => {
    const all = [...HALF, committed(ready('a'))];
    expect(askedIn(all, settleMs - 1)).toEqual([]);
    const again = [...all, settleMs - 1, lost(2), elected('b', 3)];
    expect(askedIn(again, settleMs - 1)).toEqual([]);
    expect(askedIn([...all, committed(ready('c'))], settleMs * 2)).toMatchObject([switched()]);
  });

  test('proposes nothing after losing leadership', () => {
    expect(askedIn([...HALF, committed(ready('a')), lost(2)], 60_000)).toEqual([]);
    expect(askedIn([...HALF, committed(ready('a')), elected('a', 3)], 60_000)).toEqual([]);
  });
});

describe('an active cluster configuration', () => {
  const PREPARED = [prepare(), ready('a'), ready('b'), ready('c')].map(committed);
  rows({
    proves: 'is persisted and reported with its new timing and the changed keys',
    given: PREPARED,
    when: committed(switching()),
    says: [
      told({
        timing: second,
        former: [first],
        changes: ['beatMs 320 → 300', 'leaseMs 1000 → 1100'],
      }),
      writes(2),
    ],
    context: { timing: second },
  });

  test('is not reverted when the log is replayed from an earlier entry', () => {
    const { contract = null } = agreed(...change());
    const play = played({ timing: second, agreed: contract });
    expect(play.hear(formed)).toMatchObject([
      told({ timing: second, changes: ['beatMs 320 → 300', 'leaseMs 1000 → 1100'] }),
    ]);
    const said = [restored(), ...change().map(committed)].flatMap((step) =>
      play.hear(step as never),
    );
    expect(said).toEqual([]);
    expect(isPlain((play.snapshot as { context: unknown }).context)).toBe(true);
  });

  test('is applied immediately by a node that starts with an outdated district file', () => {
    const play = played();
    play.hear(formed);
    expect(play.hear(restored(...change()))).toMatchObject([
      told({ timing: second, former: [first] }),
      writes(1),
    ]);
  });
});
