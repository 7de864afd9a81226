/**
 * Compares the state machine of an application's member with that of a district, which the members of
 * 0.11.0 run. A cluster that mixes both must agree on everything that either of them reads.
 */
import { expect, test } from 'vitest';
import { createInitialState } from '../../../../machines/cluster/commands/cluster-commands.ts';
import { memberStateMachine } from '../../../../machines/cluster/member/state-machine.ts';
import { applyEntry, type StateMachine } from '../../../../machines/cluster/state-machine.ts';
import { districtStateMachine } from '../../../../machines/district/state-machine.ts';
import type { Command, State } from '../../../../protocol/cluster/log-commands.ts';
import { memberCommandSchema } from '../../../../protocol/cluster/member-commands.ts';
import { REQUIRED_FEATURES } from '../../../../protocol/cluster/required-features.ts';
import { omit } from '../../../../protocol/collections.ts';
import { commandSchema, stateSchema } from '../../../../protocol/district/log/log-commands.ts';
import { schemaCheck } from '../../../../protocol/schema-check.ts';
import { createRandom, type Random } from '../../../../simulation/district/random.ts';
import { listSeeds, sized } from '../../../size.ts';

const member: StateMachine = memberStateMachine;
const district: StateMachine = districtStateMachine;
const isDistrictState = schemaCheck(stateSchema).isValid;
const isDistrictCommand = schemaCheck(commandSchema).isValid;
const isMemberCommand = schemaCheck(memberCommandSchema).isValid;

const drawCommand = (random: Random, { voters }: State, term: number): Command => {
  const node = `n${random.below(5)}`;
  const voter = { node, store: `s${random.below(4)}` };
  const commands = [
    { kind: 'term.open', leader: node },
    { kind: 'district.admit', ...voter, links: [], features: [...REQUIRED_FEATURES] },
    { kind: 'district.dismiss', node },
    {
      kind: 'district.dismiss',
      node,
      retire: { nodes: [node, 'n0'].slice(0, 1 + random.below(2)), intersections: [] },
    },
    { kind: 'voters.change', voters: [...voters, voter] },
    { kind: 'voters.change', voters: voters.slice(1) },
    { kind: 'merge.record', direction: { group: node, yields: random.below(2) === 0 } },
    {
      kind: 'actor.commit',
      term,
      text: node,
      receipts: [{ session: node, through: term, rejections: [] }],
    },
  ];
  return commands[random.below(commands.length + 2)] ?? { ...commands[1], kind: 'district.admit' };
};

test.each(listSeeds(1, sized(10, 200)))(
  'a member of 0.11.0 follows either kind of leader, also from a snapshot (seed %i)',
  (seed) => {
    const random = createRandom(seed, 'commands');
    let own = createInitialState([{ node: 'n0', store: 's0' }]);
    let older = own;
    let leader = member;
    for (let term = 1; term <= 100; term += 1) {
      const given =
        term === 1 ? { kind: 'term.open', leader: 'n0' } : drawCommand(random, own, term);
      if (given.kind === 'term.open') leader = random.below(2) === 0 ? member : district;
      const replica = {
        id: 'n0',
        store: 's0',
        term,
        log: { offset: term, offsetTerm: 1, entries: [] },
      };
      for (const command of leader.expand?.(given, leader === member ? own : older, replica) ??
        []) {
        expect([isMemberCommand(command), isDistrictCommand(command)]).toEqual([true, true]);
        own = applyEntry(member, own, command);
        older = applyEntry(district, older, command);
      }
      if (random.below(10) === 0) older = JSON.parse(member.writeSnapshot?.(own, {}) ?? '');
      if (!isDistrictState(older)) throw new Error(`invalid state: ${JSON.stringify(older)}`);
      expect(omit(older, ['registers'])).toEqual(own);
    }
  },
);

test('a member accepts and ignores a command of a district, but no malformed one of its own', () => {
  const state = createInitialState([]);
  const command = { kind: 'registers.begin', origin: { cluster: 'c', term: 1 } };
  expect(isMemberCommand(command)).toBe(true);
  expect(member.apply(state, command)).toBe(state);
  expect(isMemberCommand({ kind: 'voters.change' })).toBe(false);
});

test('the leader refuses a state that was computed in an earlier term', () => {
  const leader = { id: 'a', store: 's', term: 2, log: { offset: 0, offsetTerm: 0, entries: [] } };
  const refuse = (term: number) =>
    member.refuse?.({ kind: 'actor.commit', term, receipts: [] }, createInitialState([]), leader);
  expect(refuse(1)?.problems).toEqual(['the state was computed in term 1, but the term is 2']);
  expect(refuse(2)).toBeUndefined();
});
