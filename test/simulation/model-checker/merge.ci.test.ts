/**
 * Checks merges exhaustively, and that the search detects faults in a copy of the real machines.
 */
import { expect, test } from 'vitest';
import type * as Search from '../../../simulation/model-checker/breadth-first-search.ts';
import type * as Space from '../../../simulation/model-checker/cluster-state-space.ts';
import type * as Models from '../../../simulation/model-checker/models/merge.ts';
import { expectExhausted, modelOf } from './expect-exhausted.ts';
import { copyOf } from './sabotaged-copy.ts';

test('a merge loses no committed order, and two clusters never yield to each other', () =>
  expectExhausted(modelOf('merge')));

test.each([
  {
    fault: 'a node moves although its log has changed since its state transfer',
    file: 'machines/district/merge/merge-setup.ts',
    replace: ' && covers(event.confirmed.version, version)',
    by: '',
    found: /was committed, but is in no store/,
  },
  {
    fault: 'a state transfer is confirmed before it is committed',
    file: 'machines/district/merge/merge-setup.ts',
    replace: "store = '', committed } = context;",
    by: "store = '' } = context, committed = { ...context.committed, merges: mergesOf(readSource(context).state) };",
    found: /was committed, but is in no store/,
  },
  {
    fault: 'a cluster that has decided to yield still accepts the other one',
    file: 'machines/district/merge/merge-response.ts',
    replace: 'if (decided?.yields) return {};',
    by: '',
    found: /yield to each other/,
  },
])('the model checker finds a violation if $fault', async ({ found, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const load = (file: string) => copy.load(`simulation/model-checker/${file}`);
  const { explore } = (await load('breadth-first-search.ts')) as typeof Search;
  const { StateSpace } = (await load('cluster-state-space.ts')) as typeof Space;
  const { merge } = (await load('models/merge.ts')) as typeof Models;
  expect(explore(new StateSpace(merge)).wrong).toMatch(found);
});
