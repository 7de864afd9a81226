/** Model-checks the start of a cabinet, and checks that the models detect faults in a copy of the source. */
import { expect, test } from 'vitest';
import * as search from '../../../simulation/model-checker/breadth-first-search.ts';
import * as spaces from '../../../simulation/model-checker/cluster-state-space.ts';
import * as models from '../../../simulation/model-checker/models/startup.ts';
import { copyOf } from './sabotaged-copy.ts';

test.each(Object.values(models))('the rule on lost orders holds if $title', (model) => {
  const space = new spaces.StateSpace(model);
  const { verdict, wrong, states, transitions, depth } = search.explore(space);
  expect({ verdict, wrong, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...model.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
});

const STARTUP = 'machines/description/startup-setup.ts';
const GREEN = 'may have lost an order may show green';

test.each([
  {
    fault: 'a damaged store needs no supplier',
    model: 'startupDamaged',
    file: 'machines/description/startup-status.ts',
    replace: "if (loss !== undefined && loss !== 'accepted') return loss;",
    by: '',
    found: GREEN,
  },
  {
    fault: 'a refused order is ignored without a log',
    model: 'startupEmpty',
    file: 'actors/verification/unverified-orders.ts',
    replace: 'if (followed.description) return followed;',
    by: 'return followed;',
    found: GREEN,
  },
  {
    fault: 'a refused order stops a cabinet with a log',
    model: 'startupIntact',
    file: 'actors/verification/unverified-orders.ts',
    replace: 'if (followed.description) return followed;',
    by: '',
    found: 'intact store is stopped',
  },
  {
    fault: 'a rejected key stops every cabinet',
    model: 'startupIntact',
    file: STARTUP,
    replace:
      "hasEmptyStore: ({ context }) => computeStoreStatus(context, 'holding') === 'emptyStore'",
    by: 'hasEmptyStore: () => true',
    found: 'intact store is stopped',
  },
] as const)('the model finds a violation if $fault', async ({ model, found, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const load = (file: string) => copy.load(`simulation/model-checker/${file}.ts`);
  const { explore } = (await load('breadth-first-search')) as typeof search;
  const { StateSpace } = (await load('cluster-state-space')) as typeof spaces;
  const copied = (await load('models/startup')) as typeof models;
  expect(explore(new StateSpace(copied[model])).wrong).toContain(found);
});
