/**
 * Model-checks the start of a cabinet, and checks that the models detect faults in a copy of the
 * source.
 */
import { expect, test } from 'vitest';
import * as search from '../../../simulation/model-checker/breadth-first-search.ts';
import * as spaces from '../../../simulation/model-checker/cluster-state-space.ts';
import * as rollCall from '../../../simulation/model-checker/models/roll-call.ts';
import * as startup from '../../../simulation/model-checker/models/startup.ts';
import { copyOf, sampledFaults } from './sabotaged-copy.ts';

const models = { ...startup, ...rollCall };

test.each(Object.values(models))('the rule on lost orders holds if $title', (model) => {
  const space = new spaces.StateSpace(model);
  const { verdict, wrong, states, transitions, depth } = search.explore(space);
  expect({ verdict, wrong, states, transitions, depth }).toEqual({
    verdict: 'exhausted',
    ...model.counts,
  });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
});

const STARTUP = 'machines/district/description/startup-setup.ts';
const ROLL_CALL = 'machines/district/description/roll-call.ts';
const ENDED = 'the wait ends although the board lacks an order, beside';
const GREEN = 'may have lost an order may show green';

test.each(
  sampledFaults(3, [
    {
      fault: 'a damaged store needs no supplier',
      model: 'startupDamaged',
      file: 'machines/district/description/startup-status.ts',
      replace: "if (loss !== undefined && loss !== 'accepted') return loss;",
      by: '',
      found: GREEN,
    },
    {
      fault: 'a refused order is ignored without a log',
      model: 'startupEmpty',
      file: 'actors/district/command-verification/unverified-orders.ts',
      replace: 'if (followed.description) return followed;',
      by: 'return followed;',
      found: GREEN,
    },
    {
      fault: 'a refused order stops a cabinet with a log',
      model: 'startupIntact',
      file: 'actors/district/command-verification/unverified-orders.ts',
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
    {
      fault: 'a replacement board waits for no peer',
      model: 'startupReal',
      file: STARTUP,
      replace: 'lacksPeer: ({ context }) => lacksPeer(context)',
      by: 'lacksPeer: () => false',
      found: 'before any peer has answered',
    },
    {
      fault: 'a late driver does not stop a board that has started alone',
      model: 'startupReal',
      file: 'machines/district/description/startup.ts',
      replace: "guard: 'startedWithoutPeer'",
      by: 'guard: () => false',
      found: 'before any peer has answered',
    },
    {
      fault: 'an older copy of the store counts as intact',
      model: 'startupOutdated',
      file: STARTUP,
      replace: 'if (event.isStoreOutdated) return !isStoredLoss(context.storeStatus);',
      by: '',
      found: GREEN,
    },
    {
      fault: 'one answer from each peer ends a roll call',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: 'first < common',
      by: 'first <= common',
      found: `${ENDED} a peer with`,
    },
    {
      fault: 'a peer may restart between its answers',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: ' && one.incarnation === incarnation',
      by: '',
      found: `${ENDED} a peer with`,
    },
    {
      fault: 'the answers of the peers need not overlap in time',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: '({ first }) => first < common',
      by: '({ first, latest }) => first < latest',
      found: `${ENDED} a peer with`,
    },
    {
      fault: 'all rounds have one nonce',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: 'incarnation, rollCall.round]',
      by: 'incarnation]',
      found: `${ENDED} a peer with`,
    },
    {
      fault: 'an earlier incarnation has the same nonces',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: '[store, incarnation, ',
      by: '[store, ',
      found: ENDED,
    },
    {
      fault: 'a damaged peer clears the board',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: 'damagedStore: true',
      by: 'damagedStore: false',
      found: `${ENDED} a damaged store`,
    },
    {
      fault: 'an order without a description is overlooked',
      model: 'startupLockedOut',
      file: ROLL_CALL,
      replace: ' && !reply.hasLampOrder',
      by: '',
      found: `${ENDED} a peer with only the order`,
    },
    {
      fault: 'any log of the own cluster counts as a copy',
      model: 'startupLockedOut',
      file: 'machines/district/description/peer-answers.ts',
      replace: ' && !isBehind(applied, answer)',
      by: '',
      found: ENDED,
    },
  ] as const),
)('the model finds a violation if $fault', async ({ model, found, ...sabotage }) => {
  const copy = copyOf(sabotage);
  const load = (file: string) => copy.load(`simulation/model-checker/${file}.ts`);
  const { explore } = (await load('breadth-first-search')) as typeof search;
  const { StateSpace } = (await load('cluster-state-space')) as typeof spaces;
  const copied = (await load(
    model === 'startupLockedOut' ? 'models/roll-call' : 'models/startup',
  )) as typeof models;
  expect(explore(new StateSpace(copied[model])).wrong).toContain(found);
});
