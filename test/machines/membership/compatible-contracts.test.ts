/** Shows whose contract a node accepts during and after a change. */
import { describe, expect, test } from 'vitest';
import { type Digests, isCompatible } from '../../../machines/membership/compatible-contracts.ts';
import type { Message, Only } from '../../../protocol/cluster/event.ts';
import type { ContractState } from '../../../protocol/cluster/timing-change.ts';
import { type Contract, contractDigest, type Timing } from '../../../protocol/district/timing.ts';
import { first, second, third } from '../consensus/contract-words.ts';
import { contract, heard, only, sent } from '../play.ts';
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

describe('a contract is compatible', () => {
  const HERE = digests({ contract: 'two', filed: 'one', former: ['one'], next: 'three' });
  test.each<[string, Digests, Rest & { contract: string; group: string }, boolean]>([
    ['that is the same', digests(), { contract: 'one', group: 'g' }, true],
    ['that was in force before', HERE, { contract: 'one', group: 'g' }, true],
    ['that comes next', HERE, { contract: 'three', group: 'g' }, true],
    ['of a node without a group, by its file', HERE, { contract: 'one', group: '' }, true],
    ['that replaced ours', digests(), { contract: 'two', former: ['one'], group: 'g' }, true],
    [
      'that ours will replace',
      digests({ contract: 'two', filed: 'two' }),
      { contract: 'one', next: 'two', group: 'g' },
      true,
    ],
    ['that the group never had', HERE, { contract: 'four', group: 'g' }, false],
    [
      'of another group, if the node’s file is compatible there',
      HERE,
      { contract: 'five', former: ['one'], group: 'h' },
      true,
    ],
    [
      'of another group that is compatible only through changes of our own group',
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
  const from = (play: ReturnType<typeof memberOf>, rest: Rest) =>
    play.hear({ ...heard('n2', announce(2, rest)), group: 'g' });
  const formed = (rest: Parameters<typeof memberOf>[0] = {}) => {
    const play = memberOf(rest);
    play.hear({ type: 'genesis.formed', group: 'g' });
    play.pass(500);
    return play;
  };

  test('announces the present, the former and the next contract as soon as they change', () => {
    const play = formed();
    play.hear(changed(second, [first], third));
    const [said] = sent(play.pass(500));
    expect(said?.message).toMatchObject({
      type: 'membership.announce',
      contract: digest(second),
      former: [digest(first)],
      next: digest(third),
    });
  });

  test('does not announce the next contract before it is prepared', () => {
    const play = formed();
    play.hear(changed(first, [], second));
    expect(sent(play.pass(500))).toEqual([]);
    from(play, { contract: digest(second), asks: true });
    const [said] = sent(play.pass(500));
    expect(said?.message).toMatchObject({ contract: digest(first), next: digest(second) });
  });

  test('announces only one contract if there was no change', () => {
    const [said] = sent(formed().pass(10_000));
    expect(Object.keys(said?.message ?? {})).not.toContain('former');
    expect(Object.keys(said?.message ?? {})).not.toContain('next');
  });

  test('adds nodes with the next, a former or the present contract to its view', () => {
    for (const [ours, state, theirs] of [
      [first, changed(first, [], second), second],
      [second, changed(second, [first]), first],
    ] as const) {
      const play = formed({ contract: ofTiming(ours) });
      expect(only(from(play, { contract: digest(theirs) }), 'membership.joined')).toEqual([]);
      play.hear(state);
      expect(only(from(play, { contract: digest(theirs) }), 'membership.joined')).toHaveLength(1);
    }
  });

  test('rejects a withdrawn contract, and one that the group never had', () => {
    const play = formed();
    play.hear(changed(first, [], second));
    play.hear(changed(first, []));
    for (const timing of [second, third]) {
      expect(only(from(play, { contract: digest(timing) }), 'membership.joined')).toEqual([]);
    }
  });

  test('starts with the contract of its store, and accepts the one of its file', () => {
    const play = formed({ contract: ofTiming(second), filed: first, agreed });
    const [said] = sent(play.pass(10_000));
    expect(said?.message).toMatchObject({ contract: digest(second), former: [digest(first)] });
    expect(only(from(play, { contract: digest(first) }), 'membership.joined')).toHaveLength(1);
  });

  test('does not report a stranger when it gets a contract that it accepts', () => {
    const play = formed({ contract: ofTiming(second), filed: first, agreed });
    const message = { type: 'membership.contract', district: 'town' } as const;
    const said = (timing: Timing) =>
      play.hear(heard('n3', { ...message, contract: ofTiming(timing) }));
    expect(said(first)).toEqual([]);
    expect(only(said(third), 'membership.refused')).toHaveLength(1);
  });
});
