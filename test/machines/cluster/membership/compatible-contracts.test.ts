/**
 * Tests which cluster configurations (`contract`) a node accepts from peers during and after a
 * change.
 */
import { describe, expect, test } from 'vitest';
import {
  type Digests,
  isCompatible,
} from '../../../../machines/cluster/membership/compatible-contracts.ts';
import type { Only } from '../../../../protocol/cluster/event.ts';
import { type Contract, contractDigest, type Timing } from '../../../../protocol/cluster/timing.ts';
import type { ContractState } from '../../../../protocol/cluster/timing-change.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import { contract, only, receivedFrom, sent } from '../../machine-runner.ts';
import { first, second, third } from '../consensus/contract-fixtures.ts';
import { announce, memberOf } from './membership-fixtures.ts';

const ofTiming = (timing: Timing): Contract => ({ ...contract(), timing });
const digest = (timing: Timing) => contractDigest(ofTiming(timing));
type Rest = Partial<Only<Message, 'membership.announce'>>;

const digests = (rest: Partial<Digests> = {}): Digests => ({
  contract: 'one',
  filed: 'one',
  former: [],
  next: null,
  ...rest,
});

describe('a peer’s cluster configuration', () => {
  const HERE = digests({ contract: 'two', filed: 'one', former: ['one'], next: 'three' });
  test.each<[string, Digests, Rest & { contract: string; group: string }, boolean]>([
    ['is compatible if it is the active one', digests(), { contract: 'one', group: 'g' }, true],
    ['is compatible if it was active before', HERE, { contract: 'one', group: 'g' }, true],
    ['is compatible if it is the pending one', HERE, { contract: 'three', group: 'g' }, true],
    [
      'is compatible if the peer has no cluster and its district file has a former configuration',
      HERE,
      { contract: 'one', group: '' },
      true,
    ],
    [
      'is compatible if it has replaced the local one',
      digests(),
      { contract: 'two', former: ['one'], group: 'g' },
      true,
    ],
    [
      'is compatible if the local one is about to replace it',
      digests({ contract: 'two', filed: 'two' }),
      { contract: 'one', next: 'two', group: 'g' },
      true,
    ],
    ['is incompatible if the cluster never had it', HERE, { contract: 'four', group: 'g' }, false],
    [
      'from another cluster is compatible if that cluster accepts the local district file',
      HERE,
      { contract: 'five', former: ['one'], group: 'h' },
      true,
    ],
    [
      'from another cluster is incompatible if it matches only the history of the local cluster',
      { ...HERE, filed: 'two' },
      { contract: 'one', group: 'h' },
      false,
    ],
  ])('%s: %s', (_, ours, theirs, is) => {
    expect(isCompatible({ group: 'g', digests: ours }, theirs)).toBe(is);
  });
});

describe('a member', () => {
  const agreed: ContractState = {
    version: 2,
    timing: second,
    former: [first],
    longest: first,
  };
  const changed = (timing: Timing, former: Timing[], next?: Timing) => ({
    type: 'contract.changed' as const,
    timing,
    former,
    changes: [],
    ...(next && { next }),
  });
  const from = (runner: ReturnType<typeof memberOf>, rest: Rest) =>
    runner.send({ ...receivedFrom('n2', announce(2, rest)), group: 'g' });
  const formed = (rest: Parameters<typeof memberOf>[0] = {}) => {
    const runner = memberOf(rest);
    runner.send({ type: 'genesis.formed', group: 'g' });
    runner.pass(500);
    return runner;
  };

  test('announces the active, former and pending configurations as soon as they change', () => {
    const runner = formed();
    runner.send(changed(second, [first], third));
    const [emitted] = sent(runner.pass(500));
    expect(emitted?.message).toMatchObject({
      type: 'membership.announce',
      contract: digest(second),
      former: [digest(first)],
      next: digest(third),
    });
  });

  test('does not announce a newly prepared configuration until a peer requests an announcement', () => {
    const runner = formed();
    runner.send(changed(first, [], second));
    expect(sent(runner.pass(500))).toEqual([]);
    from(runner, { contract: digest(second), asks: true });
    const [emitted] = sent(runner.pass(500));
    expect(emitted?.message).toMatchObject({ contract: digest(first), next: digest(second) });
  });

  test('announces only the active configuration if it has never changed', () => {
    const [emitted] = sent(formed().pass(10_000));
    expect(Object.keys(emitted?.message ?? {})).not.toContain('former');
    expect(Object.keys(emitted?.message ?? {})).not.toContain('next');
  });

  test('a member accepts peers that use the pending cluster configuration or a former one', () => {
    for (const [ours, state, theirs] of [
      [first, changed(first, [], second), second],
      [second, changed(second, [first]), first],
    ] as const) {
      const runner = formed({ contract: ofTiming(ours) });
      expect(only(from(runner, { contract: digest(theirs) }), 'membership.joined')).toEqual([]);
      runner.send(state);
      expect(only(from(runner, { contract: digest(theirs) }), 'membership.joined')).toHaveLength(1);
    }
  });

  test('rejects a withdrawn configuration and one that the cluster never had', () => {
    const runner = formed();
    runner.send(changed(first, [], second));
    runner.send(changed(first, []));
    for (const timing of [second, third]) {
      expect(only(from(runner, { contract: digest(timing) }), 'membership.joined')).toEqual([]);
    }
  });

  test('starts with the configuration in its store, and accepts the one in its district file', () => {
    const runner = formed({ contract: ofTiming(second), filed: first, agreed });
    const [emitted] = sent(runner.pass(10_000));
    expect(emitted?.message).toMatchObject({ contract: digest(second), former: [digest(first)] });
    expect(only(from(runner, { contract: digest(first) }), 'membership.joined')).toHaveLength(1);
  });

  test('reports a mismatch only for a configuration that it does not accept', () => {
    const runner = formed({ contract: ofTiming(second), filed: first, agreed });
    const message = { type: 'membership.contract', district: 'town' } as const;
    const emitted = (timing: Timing) =>
      runner.send(receivedFrom('n3', { ...message, contract: ofTiming(timing) }));
    expect(emitted(first)).toEqual([]);
    expect(only(emitted(third), 'membership.refused')).toHaveLength(1);
  });
});
