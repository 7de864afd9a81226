/**
 * Model-checks voter set management (`electorate`) with a timed model in which voters may fail and
 * recover at any time.
 */
import { expect, test } from 'vitest';
import * as search from '../../../simulation/model-checker/breadth-first-search.ts';
import * as spaces from '../../../simulation/model-checker/cluster-state-space.ts';
import * as models from '../../../simulation/model-checker/models/electorate.ts';
import { copyOf } from './sabotaged-copy.ts';

test.each([
  [
    'a failed voter is removed only after settleMs, and a majority of the voters is always alive',
    models.electorate,
  ],
  [
    'a learner is promoted only when it responds and has caught up, in order of age',
    models.promotion,
  ],
  ['a replicated actor replaces its voters, and never has fewer', models.durableElectorate],
])('%s', (_, model) => {
  const space = new spaces.StateSpace(model);
  const { verdict, wrong, states, transitions, depth } = search.explore(space);
  expect({ verdict, wrong, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...model.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
});

test.each([
  {
    fault: 'a learner need not respond',
    replace: ' || findPromotedPeer(context, command) !== respondent',
    by: '',
    found: 'promoted without a response',
  },
  {
    fault: 'a learner need not catch up',
    replace: '>= probe.index',
    by: '>= 0',
    found: 'before it has caught up',
  },
  {
    fault: 'learners go in the order of their ids',
    replace: 'sinceOf(a) - sinceOf(b)',
    by: '0',
    found: 'which has been live for longer',
  },
])('the promotion model finds a violation if $fault', async ({ found, ...sabotage }) => {
  const copy = copyOf({ file: 'machines/cluster/consensus/electorate.ts', ...sabotage });
  const load = (file: string) => copy.load(`simulation/model-checker/${file}.ts`);
  const { explore } = (await load('breadth-first-search')) as typeof search;
  const { StateSpace } = (await load('cluster-state-space')) as typeof spaces;
  const { promotion } = (await load('models/electorate')) as typeof models;
  expect(explore(new StateSpace(promotion)).wrong).toContain(found);
});

test('the durable model finds a violation if a voter may be removed below the minimum', async () => {
  const file = 'machines/cluster/consensus/electorate.ts';
  const copy = copyOf({ file, replace: '>= voterPolicy.votersMin', by: '>= 1' });
  const load = (name: string) => copy.load(`simulation/model-checker/${name}.ts`);
  const { explore } = (await load('breadth-first-search')) as typeof search;
  const { StateSpace } = (await load('cluster-state-space')) as typeof spaces;
  const { durableElectorate } = (await load('models/electorate')) as typeof models;
  expect(explore(new StateSpace(durableElectorate)).wrong).toContain('the voters shrink to 4');
});
