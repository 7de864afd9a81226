/** Tests that a node proposes its admission only once, unless the proposal is lost. */
import { expect, test } from 'vitest';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { replicaOf } from './five-nodes.ts';

type Simulation = ReturnType<typeof createSimulation>;

const listAdmitted = (simulation: Simulation) =>
  replicaOf(simulation, 'n1')
    .log.entries.flatMap(({ command }) => (command.kind === 'district.admit' ? command.node : []))
    .sort();

test('each node is admitted once if a commit takes longer than the retry interval', async () => {
  const simulation = createSimulation({ seed: 1, district: 3 });
  simulation.start();
  // A simulated write takes 0.3 to 1.2 ms.
  for (const id of simulation.ids) simulation.slow(id, 800);
  await simulation.run(20_000);
  expect(listAdmitted(simulation)).toEqual(['n1', 'n2', 'n3']);
});

test('nodes that restart with their stores are not admitted again', async () => {
  const simulation = createSimulation({ seed: 1, district: 3 });
  simulation.start();
  await simulation.run(5000);
  for (const id of simulation.ids) simulation.kill(id);
  for (const id of simulation.ids) simulation.restart(id);
  await simulation.run(12_000);
  expect(listAdmitted(simulation)).toEqual(['n1', 'n2', 'n3']);
  for (const id of simulation.ids)
    expect(simulation.node(id).getSnapshot('enrolment')?.value).toBe('enrolled');
});
