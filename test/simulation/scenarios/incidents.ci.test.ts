/** Runs seeds of `simulate --maintenance` that are successions of incidents. */
import { expect, test } from 'vitest';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import { HISTORY_MAX } from '../../../protocol/cluster/audit.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Field } from '../../../simulation/scenarios/incident-field.ts';
import { foundDistrict } from '../../../simulation/scenarios/incident-founding.ts';
import type { KeyScheme } from '../../../simulation/scenarios/incident-keys.ts';
import { withOperator } from '../../../simulation/scenarios/incident-operator.ts';
import { runIncidents } from '../../../simulation/scenarios/incident-run.ts';
import { type IncidentKind, incidents } from '../../../simulation/scenarios/incidents.ts';
import { sampled } from '../../size.ts';

/** Each run names its keys and incidents, so that it stays the same when the mix changes. */
type Run = [nodes: number, seed: number, keys: KeyScheme, kinds: IncidentKind[]];

const successions: Run[] = [
  [2, 54, 'none', ['bootApart', 'replaceBoards', 'recover', 'bootApart']],
  [3, 83, 'none', ['recover', 'recover', 'installFromBench', 'submitInvalid']],
  [3, 86, 'none', ['reviveRetired', 'installFromBench', 'installFromBench', 'outliveNodes']],
  [3, 89, 'shared', ['outliveNodes', 'outliveNodes', 'replaceBoards', 'fillDisk']],
  [4, 21, 'shared', ['recover', 'recover', 'bootApart', 'restoreImage']],
  [3, 3022, 'shared', ['bootApart', 'installFromBench', 'replaceBoards', 'installFromBench']],
  [4, 6069, 'none', ['restoreImage', 'installFromBench', 'fillDisk', 'bootApart']],
  // These fail with release 0.3.0.
  [3, 1, 'shared', ['reviveRetired', 'reviveRetired', 'replaceBoards', 'submitInvalid']],
  [3, 13, 'none', ['bootApart', 'outliveNodes', 'fillDisk', 'bootApart']],
  [3, 23, 'shared', ['restoreImage', 'installFromBench', 'recover', 'replaceBoards']],
  [3, 253, 'none', ['restoreImage', 'replaceBoards', 'recover', 'installFromBench']],
  [4, 22, 'none', ['replaceBoards', 'bootApart', 'bootApart', 'bootApart']],
  [4, 39, 'shared', ['installFromBench', 'bootApart', 'outliveNodes', 'submitInvalid']],
  [4, 27, 'none', ['bootApart', 'reviveRetired', 'replaceBoards', 'recover']],
  [4, 31, 'shared', ['outliveNodes', 'replaceBoards', 'restoreImage', 'installFromBench']],
  [4, 26, 'shared', ['bootApart', 'fillDisk', 'replaceBoards', 'recover']],
  [4, 41, 'shared', ['bootApart', 'reviveRetired', 'recover', 'recover']],
];
const runs: Run[] = [
  ...sampled(4, successions),
  // Each of these fails without one of the rules for start-up and retirement.
  [3, 1, 'holders', ['damageStores']],
  [3, 2, 'none', ['damageAllStores']],
  [3, 2, 'holders', ['lockOut']],
  [3, 2, 'holders', ['missOrder']],
  [3, 1, 'holders', ['retireCutOff']],
  [3, 4, 'shared', ['retireCutOff']],
  [3, 2, 'holders', ['revokeOperator']],
  // Each of these fails if a repair adds no order, or if a cabinet reports an order too early.
  [4, 7, 'shared', ['freeDisk']],
  [2, 3, 'holders', ['freeDisk']],
  [4, 12, 'holders', ['freeDisk']],
  // These fail with release 0.7.0.
  [3, 2, 'none', ['missCall', 'missCall']],
  [3, 4, 'none', ['missCall']],
  // No release has failed these.
  [3, 2, 'holders', ['bootWithoutLink', 'revokeBoard']],
];

test.each(runs)(
  '%i nodes violate no invariant in seed %i (keys: %s) with %j',
  async (nodes, seed, keys, kinds) => {
    const { simulation } = await runIncidents({
      seed,
      nodes,
      keys,
      schedule: kinds.map((kind, index) => ({ kind, index })),
      district: createDistrict(nodes),
      durationMs: 0,
      faults: 'heavy',
      tools: operatorTools,
    });
    expect(simulation.violations).toEqual([]);
  },
);

test('these runs have every kind of incident', () => {
  const kinds = runs.flatMap(([, , , kinds]) => kinds);
  expect(new Set(kinds)).toEqual(new Set(Object.keys(incidents)));
});

test('a green that a preemption holds beyond the incident is no violation', async () => {
  const { simulation } = await runIncidents({
    seed: 71189,
    nodes: 3,
    keys: 'shared',
    schedule: [{ kind: 'freeDisk', index: 0, hasCall: true }],
    district: createDistrict(3),
    durationMs: 0,
    faults: 'heavy',
    tools: operatorTools,
  });
  expect(simulation.violations).toEqual([]);
});

test('an order that has expired without a majority stays expired after a recovery', async () => {
  const district = createDistrict(3);
  const field = new Field({ seed: 1, district, keys: 'none', tools: operatorTools });
  await foundDistrict(field, 'together', field.simulation.random('founding'));
  await withOperator(field, field.nodes, (operator) => operator.order(['n1'], 'flash', 20_000));
  field.switchOff(['n2', 'n3']);
  await field.wait(30_000);
  field.recover('n1');
  field.switchOn(['n1']);
  await field.wait(10_000);
  expect(field.simulation.node('n1').observed.replica()?.state.orders ?? []).toEqual([]);
});

test('an aged district has a full history of signed commands, and has merged', async () => {
  const field = new Field({
    seed: 1,
    district: createDistrict(3),
    keys: 'shared',
    tools: operatorTools,
  });
  const { simulation } = field;
  await foundDistrict(field, 'aged', simulation.random('founding'));
  const history = simulation.node('n2').observed.replica()?.state.history ?? [];
  expect(history).toHaveLength(HISTORY_MAX);
  expect(JSON.stringify(history[HISTORY_MAX / 2])).toContain('"key"');
  expect(simulation.counts.yields).toBeGreaterThan(0);
});
