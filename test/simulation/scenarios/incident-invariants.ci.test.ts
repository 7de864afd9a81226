/** Runs successions of incidents, and shows that they detect faults of the operator's commands. */
import { expect, test } from 'vitest';
import { emptyStoredState } from '../../../actors/io/storage.ts';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { Field, ViolationError } from '../../../simulation/scenarios/incident-field.ts';
import { foundDistrict } from '../../../simulation/scenarios/incident-founding.ts';
import { type Operator, withOperator } from '../../../simulation/scenarios/incident-operator.ts';
import { settle } from '../../../simulation/scenarios/incident-settlement.ts';
import type { OperatorTools } from '../../../simulation/scenarios/operator-tools.ts';
import { generateRunSchedule, simulate } from '../../../simulation/scenarios/run-seed.ts';

const found = async (tools: Partial<OperatorTools> = {}) => {
  const district = createDistrict(3);
  const field = new Field({
    seed: 1,
    district,
    keys: 'shared',
    tools: { ...operatorTools, ...tools },
  });
  await foundDistrict(field, 'together', field.simulation.random('founding'));
  return field;
};

const findViolation = async (field: Field, script: Promise<unknown>) => {
  await expect(script).rejects.toThrow(ViolationError);
  return field.simulation.violations[0]?.invariant;
};

test.each<[string, string, (operator: Operator) => Promise<void>]>([
  ['an order', 'orders hold', (operator) => operator.order(['n2'], 'dark')],
  ['a change', 'settings follow the rule', (operator) => operator.change('n2')],
])('a recovery that loses %s violates "%s"', async (_, invariant, give) => {
  const recoverAlone = async (field: Field) => {
    await withOperator(field, field.nodes, give);
    field.switchOff(field.nodes);
    field.recover('n1');
    for (const node of ['n2', 'n3']) field.install(node, { start: 'plain' });
    await settle(field);
  };
  await recoverAlone(await found());
  const field = await found({
    buildRecoveredStore: (stored, self) =>
      operatorTools.buildRecoveredStore({ ...emptyStoredState, group: stored.group }, self),
  });
  expect(await findViolation(field, recoverAlone(field))).toBe(invariant);
});

test('two full disks of three violate "commands are confirmed"', async () => {
  const field = await found();
  for (const node of ['n2', 'n3']) field.simulation.node(node).setDiskFull(true);
  const order = withOperator(field, ['n1'], (operator) => operator.order(['n1'], 'dark'));
  expect(await findViolation(field, order)).toBe('commands are confirmed');
  expect(field.simulation.node('n2').alarms.map(({ alarm }) => alarm)).toContain('storeFailed');
});

const options = { nodes: 3, durationMs: 45_000, faults: 'heavy', maintenance: true } as const;

test('a run of incidents is the same every time', async () => {
  const record = async () => {
    const lines: unknown[] = [];
    await simulate({ ...options, seed: 1, operatorTools, journal: (line) => lines.push(line) });
    return JSON.stringify(lines);
  };
  const journal = await record();
  expect(journal).toContain('incident 0');
  expect(await record()).toBe(journal);
});

test.each([
  { run: 'without tools', seed: 1, hasIncidents: false },
  { run: 'of every fourth seed', seed: 4, operatorTools, hasIncidents: false },
  { run: 'of shared intersections', seed: 1, operatorTools, shared: true, hasIncidents: false },
  { run: 'of any other seed', seed: 1, operatorTools, hasIncidents: true },
])('a run $run has incidents: $hasIncidents', ({ run: _, hasIncidents, ...rest }) => {
  const [first = {}] = generateRunSchedule({ ...options, ...rest });
  expect('index' in first).toBe(hasIncidents);
});
