/**
 * Tests the events, log commands and storage writes that the cluster configuration machine
 * (`contract`) emits.
 */
import { describe, expect, test } from 'vitest';
import {
  type ContractInput,
  contractMachine,
} from '../../../../machines/cluster/consensus/contract.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { isPlain, prove, type Row, runSteps, type Step } from '../../table.ts';
import {
  change,
  first,
  prepare,
  ready,
  second,
  stateWith,
  switching,
} from './contract-fixtures.ts';
import { elected, lost } from './replica-fixtures.ts';

type ContractStep = Step<typeof contractMachine>;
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
  state: stateWith(...commands),
});
const committed = (command: Command): ContractStep => ({
  type: 'replica.committed',
  index: 4,
  term: 1,
  command,
});
const written = (ticket: number): ContractStep => ({
  type: 'storage.written',
  owner: 'contract',
  ticket,
});
const joined = (peer: string): ContractStep => ({
  type: 'membership.joined',
  peer,
  peerIncarnation: 1,
  store: `s${peer}`,
  host: 'h',
  port: 1,
});
const left = (peer: string): ContractStep => ({
  type: 'membership.left',
  peer,
  how: 'failed',
  reason: '',
});
const requests = (command: Command) => ({ type: 'replica.request', owner: 'contract', command });
const writes = (ticket: number) => ({
  type: 'storage.write',
  owner: 'contract',
  ticket,
  puts: [{ key: 'contract', value: { group: 'g' } }],
});
const changed = (rest: object) => ({ type: 'contract.changed', ...rest });

/**
 * Starts node b in a cluster with members a, b and c. Node a is the only peer in b's membership
 * view.
 */
const START: ContractStep[] = [formed, restored(), joined('a'), joined('c'), left('c')];
const createMachine = (rest: Partial<ContractInput> = {}) =>
  new MachineRunner(contractMachine, { ...input, ...rest });
const rows = (...table: Row<typeof contractMachine>[]) => {
  prove(() => {
    const runner = createMachine();
    runSteps(runner, START);
    return runner;
  }, table);
};

describe('a prepared cluster configuration', () => {
  rows(
    {
      proves: 'is persisted and reported to the other machines, with the active timing unchanged',
      when: committed(prepare()),
      emits: [changed({ timing: first, former: [], next: second, changes: [] }), writes(1)],
    },
    {
      proves: 'a node acknowledges a prepared cluster configuration only after persisting it',
      given: [committed(prepare()), retryMs * 3],
      when: written(1),
      emits: [requests(ready('b'))],
    },
    {
      proves: 'is acknowledged repeatedly until the acknowledgement is committed',
      given: [committed(prepare()), written(1)],
      when: retryMs * 2,
      emits: [requests(ready('b')), requests(ready('b'))],
    },
    {
      proves: 'is not acknowledged again once the acknowledgement is committed',
      given: [committed(prepare()), written(1), committed(ready('b'))],
      when: retryMs * 5,
      emits: [],
    },
    {
      proves: 'is also restored from a snapshot',
      when: restored(prepare()),
      emits: [changed({ timing: first, next: second }), writes(1)],
    },
  );

  test('is not acknowledged by an observer', () => {
    const runner = createMachine({ isObserver: true });
    runSteps(runner, [...START, committed(prepare())]);
    expect([...runner.send(written(1) as never), ...runner.pass(retryMs * 3)]).toEqual([]);
  });
});

describe('the leader', () => {
  const PENDING: ContractStep[] = [elected('b', 2), committed(prepare()), committed(ready('b'))];
  const switched = (...absent: string[]) => requests(switching(second, ...absent));
  const switches = (emitted: readonly { type: string }[]) =>
    emitted.filter((one) => one.type === 'replica.request').slice(0, 1);
  const requestsWithin = (steps: ContractStep[], ms: number) => {
    const runner = createMachine();
    runSteps(runner, [...START, ...steps]);
    return switches(runner.pass(ms));
  };

  test('proposes nothing while no change is pending', () => {
    expect(createMachine().send(elected('b', 2) as never)).toEqual([]);
    expect(requestsWithin([elected('b', 2)], 60_000)).toEqual([]);
  });

  test('proposes the switch when all members in its view are ready, and lists the absent members', () => {
    expect(requestsWithin([...PENDING, committed(ready('a'))], settleMs * 2)).toMatchObject([
      switched('c'),
    ]);
  });

  test('before switching configurations, the leader waits indefinitely for a live member that is not ready', () => {
    expect(requestsWithin(PENDING, 60_000)).toEqual([]);
  });

  test('proposes the switch once a member that is not ready has left the view', () => {
    expect(requestsWithin([...PENDING, left('a')], settleMs * 2)).toMatchObject([
      switched('a', 'c'),
    ]);
  });

  test('waits settleMs for absent members, and restarts the wait in each term', () => {
    const all = [...PENDING, committed(ready('a'))];
    expect(requestsWithin(all, settleMs - 1)).toEqual([]);
    const reelected = [...all, settleMs - 1, lost(2), elected('b', 3)];
    expect(requestsWithin(reelected, settleMs - 1)).toEqual([]);
    expect(requestsWithin([...all, committed(ready('c'))], settleMs * 2)).toMatchObject([
      switched(),
    ]);
  });

  test('proposes nothing after losing leadership', () => {
    expect(requestsWithin([...PENDING, committed(ready('a')), lost(2)], 60_000)).toEqual([]);
    expect(requestsWithin([...PENDING, committed(ready('a')), elected('a', 3)], 60_000)).toEqual(
      [],
    );
  });
});

describe('an active cluster configuration', () => {
  const PREPARED = [prepare(), ready('a'), ready('b'), ready('c')].map(committed);
  rows({
    proves: 'is persisted and reported with its new timing and the changed keys',
    given: PREPARED,
    when: committed(switching()),
    emits: [
      changed({
        timing: second,
        former: [first],
        changes: ['beatMs 320 → 300', 'leaseMs 1000 → 1100'],
      }),
      writes(2),
    ],
    context: { timing: second },
  });

  test('the active cluster configuration is not reverted when the log is replayed from an earlier entry', () => {
    const { contract = null } = stateWith(...change());
    const runner = createMachine({ timing: second, agreed: contract });
    expect(runner.send(formed)).toMatchObject([
      changed({ timing: second, changes: ['beatMs 320 → 300', 'leaseMs 1000 → 1100'] }),
    ]);
    const emitted = [restored(), ...change().map(committed)].flatMap((step) =>
      runner.send(step as never),
    );
    expect(emitted).toEqual([]);
    expect(isPlain((runner.snapshot as { context: unknown }).context)).toBe(true);
  });

  test('is applied immediately by a node that starts with an outdated district file', () => {
    const runner = createMachine();
    runner.send(formed);
    expect(runner.send(restored(...change()))).toMatchObject([
      changed({ timing: second, former: [first] }),
      writes(1),
    ]);
  });
});
