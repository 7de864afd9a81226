/** Model-checks the roster, and checks that the model detects faults in a copy of the source. */
import { expect, test } from 'vitest';
import * as search from '../../../simulation/model-checker/breadth-first-search.ts';
import * as spaces from '../../../simulation/model-checker/cluster-state-space.ts';
import { roster } from '../../../simulation/model-checker/models/roster.ts';
import { copyOf } from './sabotaged-copy.ts';

const ELECTORATE = 'machines/cluster/consensus/electorate.ts';
const ROSTER = 'machines/district/commands/roster.ts';

test('only an operator removes an intersection, or one of three votes that can return', () => {
  const space = new spaces.StateSpace(roster);
  const { verdict, wrong, states, transitions, depth } = search.explore(space);
  expect({ verdict, wrong, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...roster.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(roster.sometimes).sort());
});

test.each([
  {
    fault: 'a stopped node is dismissed',
    file: ELECTORATE,
    replace: 'const isLive =',
    by: "if (valueAt(peers, 'c')?.status === 'departed') return { kind: 'district.dismiss', node: 'c' }; const isLive =",
    found: 'x loses its agreed description',
  },
  {
    fault: 'a node with a store gives up its vote',
    file: ELECTORATE,
    replace: ' && one.features?.includes(VOLATILE_STORE)',
    by: '',
    found: 'loses one of three votes',
  },
  {
    fault: 'a retired voter is removed at any cost',
    file: ELECTORATE,
    replace: 'rest.filter(isLive).length * 2 > rest.length',
    by: 'rest.length > 0',
    found: 'leaves no live majority',
  },
  {
    fault: 'retiring a node ends orders',
    file: ROSTER,
    replace: 'withOrders(next, orders ?? [])',
    by: 'withOrders(next, [])',
    found: 'x loses its order',
  },
  {
    fault: 'a retired store may join',
    file: 'machines/district/commands/admission.ts',
    replace: 'isRetired(state, member)',
    by: 'false',
    found: 'although it is retired',
  },
])('the roster model finds a violation if $fault', async ({ found, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const load = (file: string) => copy.load(`simulation/model-checker/${file}.ts`);
  const { explore } = (await load('breadth-first-search')) as typeof search;
  const { StateSpace } = (await load('cluster-state-space')) as typeof spaces;
  const model = (await load('models/roster')) as { roster: typeof roster };
  expect(explore(new StateSpace(model.roster)).wrong).toContain(found);
});
