/**
 * Tests how a node registers in the replicated state, and how it registers again after being
 * removed.
 */
import { describe, expect, test } from 'vitest';
import {
  type EnrolmentInput,
  enrolmentMachine,
} from '../../../../machines/district/description/enrolment.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Member } from '../../../../protocol/district/log/log-commands.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { MachineRunner } from '../../machine-runner.ts';
import { isPlain, prove, type Row } from '../../table.ts';
import { elected } from '../consensus/replica-fixtures.ts';

const timing = lan();
const input: EnrolmentInput = {
  id: 'n1',
  store: 's1',
  timing,
  intersection: crossroad(1),
  links: [],
};
const me: Member = { node: 'n1', store: 's1', intersection: crossroad(1), links: [] };
const commits = (member: Member) => ({
  type: 'replica.committed' as const,
  index: 1,
  term: 1,
  command: { kind: 'district.admit' as const, ...member },
});
const dismissed = (node: string) => ({
  type: 'replica.committed' as const,
  index: 2,
  term: 1,
  command: { kind: 'district.dismiss' as const, node },
});
const restored = (...members: Member[]) => ({
  type: 'replica.restored' as const,
  index: 1,
  term: 1,
  state: { voters: [], members },
});
const answered = (problems: string[], transient = false, owner = 'enrolment') => ({
  type: 'replica.answered' as const,
  owner,
  ticket: 1,
  problems,
  transient,
});
const accepted = (index: number) => ({ ...answered([]), index });
const admissionRequest = {
  type: 'replica.request',
  owner: 'enrolment',
  command: { kind: 'district.admit', ...me },
};
const runner = () => new MachineRunner(enrolmentMachine, input);
const rows = (...table: Row<typeof enrolmentMachine>[]) => prove(runner, table);

test('an observer does not request admission', () => {
  const observer = new MachineRunner(enrolmentMachine, { ...input, isObserver: true });
  observer.send(elected('a', 1));
  expect(observer.pass(timing.retryMs * 3)).toEqual([]);
});

describe('a node', () => {
  rows(
    {
      proves: 'requests admission when a leader is elected',
      when: elected('a', 1),
      emits: [admissionRequest],
    },
    {
      proves: 'repeats the request until it is admitted',
      given: [elected('a', 1)],
      when: timing.retryMs * 2,
      emits: [admissionRequest, admissionRequest],
    },
    {
      proves: 'retries after a transient error because no leader is known',
      given: [elected('a', 1), answered(['no leader is known'], true)],
      when: timing.retryMs,
      emits: [admissionRequest],
      state: 'asking',
    },
    {
      proves: 'is not enrolled by a successful response before the commit',
      given: [elected('a', 1)],
      when: accepted(1),
      emits: [],
      state: 'applying',
    },
    {
      proves: 'does not repeat an accepted request while the commit is slow',
      given: [elected('a', 1), accepted(3), commits({ ...me, node: 'n2' })],
      when: timing.retryMs * 4,
      emits: [],
    },
    {
      proves: 'is enrolled when the accepted entry is committed',
      given: [elected('a', 1), accepted(1)],
      when: commits(me),
      emits: [{ type: 'enrolment.enrolled' }],
    },
    {
      proves: 'repeats an accepted request if another entry is committed in its place',
      given: [elected('a', 1), accepted(1)],
      when: commits({ ...me, node: 'n2' }),
      emits: [admissionRequest],
    },
    {
      proves: 'repeats an accepted request if a later snapshot lacks it',
      given: [elected('a', 1), accepted(1)],
      when: restored(),
      emits: [admissionRequest],
    },
    {
      proves: 'repeats an accepted request that is never committed',
      given: [elected('a', 1), accepted(1)],
      when: timing.retryMs * 5,
      emits: [admissionRequest],
    },
    {
      proves: 'is enrolled when its own description is committed',
      given: [elected('a', 1)],
      when: commits(me),
      emits: [{ type: 'enrolment.enrolled' }],
      state: 'enrolled',
    },
    {
      proves: 'is not enrolled by an entry with its id but a different store',
      given: [elected('a', 1)],
      when: commits({ ...me, store: 'old' }),
      emits: [],
      state: 'asking',
    },
    {
      proves: 'is not enrolled by the entry of another node',
      given: [elected('a', 1)],
      when: commits({ ...me, node: 'n2' }),
      emits: [],
      state: 'asking',
    },
    {
      proves: 'is enrolled without a request by a snapshot that contains it',
      when: restored(me),
      emits: [{ type: 'enrolment.enrolled' }],
      state: 'enrolled',
    },
    {
      proves: 'sends no more requests once it is enrolled',
      given: [elected('a', 1), commits(me), elected('c', 2)],
      when: timing.retryMs * 3,
      emits: [],
    },
    {
      proves: 'reports all reasons when it is rejected',
      given: [elected('a', 1)],
      when: answered(['one', 'two']),
      emits: [{ type: 'enrolment.refused', reason: 'one; two' }],
      state: 'refused',
    },
    {
      proves: 'stays if the code of the rejection says that the log will inform it',
      given: [elected('a', 1)],
      when: { ...answered(['one']), code: 'rosterDiffers' },
      emits: [],
      state: 'asking',
    },
    {
      proves: 'sends no more requests once it is rejected',
      given: [elected('a', 1), answered(['one'])],
      when: timing.retryMs * 3,
      emits: [],
    },
    {
      proves: 'ignores a response addressed to another machine',
      given: [elected('a', 1)],
      when: answered(['one'], false, 'electorate'),
      emits: [],
      state: 'asking',
    },
    {
      proves: 'requests admission again after it is dismissed',
      given: [restored(me)],
      when: dismissed('n1'),
      emits: [admissionRequest],
      state: 'asking',
    },
    {
      proves: 'stays enrolled when another node is dismissed',
      given: [restored(me)],
      when: dismissed('n2'),
      emits: [],
      state: 'enrolled',
    },
    {
      proves: 'requests admission again if a snapshot no longer contains it',
      given: [restored(me)],
      when: restored(),
      emits: [admissionRequest],
      state: 'asking',
    },
  );
});

describe('a restarted node', () => {
  prove(
    () => new MachineRunner(enrolmentMachine, { ...input, pendingIndex: 1 }),
    [
      { proves: 'applies its stored log before it asks', when: elected('a', 1), emits: [] },
      {
        proves: 'is enrolled without a request by an entry of its stored log',
        given: [elected('a', 1)],
        when: commits(me),
        emits: [{ type: 'enrolment.enrolled' }],
      },
      {
        proves: 'requests admission if its stored log has another registration',
        given: [elected('a', 1)],
        when: commits({ ...me, features: ['old'] }),
        emits: [admissionRequest],
      },
    ],
  );
});

test('the order of keys in a description does not matter', () => {
  const node = runner();
  const reordered = Object.fromEntries(Object.entries(me).reverse()) as Member;
  node.send(restored(reordered));
  expect(node.value).toBe('enrolled');
});

test('the context is plain JSON', () => {
  expect(isPlain(runner().snapshot.context)).toBe(true);
});
