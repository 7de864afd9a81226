/** Tests that the invariants about a district's timing are violated by what they forbid. */
import { expect, test } from 'vitest';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { digestPlans, toSettings } from '../../../protocol/district/log/agreed-plans.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { ObservedNode } from '../../../simulation/checks/cluster-record.ts';
import { TimingChecker } from '../../../simulation/checks/timing-invariants.ts';
import { found, run, x1, x2, x3 } from '../../machines/district/merge/clusters.ts';
import { createPlan, editSplit } from '../../machines/district/plan-fixtures.ts';

const file = { plans: [createPlan('AM', 20)] };
const load: Command = {
  kind: 'plans.load',
  digest: digestPlans(file),
  part: 0,
  isLast: true,
  settings: [...toSettings(file)],
};
const adopt = (nsS: number): Command => ({ kind: 'plan.adopt', plan: createPlan('AM.t1.1', nsS) });
const state = run(found('a', x1, x2, x3), load, adopt(20));
const edit = editSplit('AM', 'x1', 22);
const position = { index: 9, term: 1 };

const select = (nsS: number) => ({
  type: 'replica.request',
  owner: 'coordination',
  ticket: 1,
  command: adopt(nsS),
});
const commit = (command: Command) => ({
  type: 'replica.committed',
  ...position,
  command,
  state: run(state, edit),
});
const message = { type: 'detector.beat', from: 'n2', counter: 1 };

test.each([
  ['a leader selects the agreed timing', [select(20), message], []],
  ['a leader selects another timing', [select(24)], ['the committed timing runs']],
  ['a node misses an edit', [commit(edit), message], ['the committed timing runs']],
  ['a load is not due', [commit(load)], ['timing changes by an entry']],
])('%s', (_, events, expected) => {
  const violated: string[] = [];
  const checker = new TimingChecker((invariant) => violated.push(invariant));
  const node = {
    id: 'n1',
    leader: () => 'n2',
    followedPlan: () => ({ intersection: 'x1', plan: createPlan('AM.t1.1', 20) }),
  } as Partial<ObservedNode> as ObservedNode;
  for (const event of [{ type: 'replica.restored', ...position, state }, ...events])
    checker.onEvent(node, event as Emitted);
  expect(violated).toEqual(expected);
});
