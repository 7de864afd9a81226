/** Runs one intersection in virtual time, through two cycles and a flash order, and records its bulbs. */
import type { ExtraBulb } from '../../cabinet/hardware/bulbs.ts';
import { memoryHardware } from '../../cabinet/hardware/hardware.ts';
import { LampOutput } from '../../cabinet/hardware/lamp-output.ts';
import { createSimulation } from '../../library/greenwave.ts';
import type { DistrictFile, NumberedIntersection } from '../../protocol/district/district.ts';
import { withDefaults } from '../../protocol/district/resolved-district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import type { BulbChange } from './bulb-judge.ts';

const START_UP_MS = 20_000;
const FLASH_MS = 70_000;

export const recordBulbs = async (file: DistrictFile, intersection: NumberedIntersection) => {
  const { id, node = '', programs } = intersection;
  const plans = (file.plans ?? []).map((plan) => ({
    ...plan,
    intersections: plan.intersections.filter((one) => one.id === id),
  }));
  const district = withDefaults({
    ...file,
    expect: 1,
    intersections: [intersection],
    links: [],
    plans,
  });
  const changes: BulbChange[] = [];
  const problems: string[] = [];
  const hardware = memoryHardware<ExtraBulb>(intersection);
  // The output's clock stands still, so a flashing bulb is recorded as lit.
  const output = new LampOutput({
    intersection,
    hardware,
    clock: new VirtualClock(),
    onFault: (reason) => problems.push(reason),
  });
  let isFlashing = false;
  const simulation = createSimulation({
    district,
    seed: 1,
    shown: ({ t, lamps }) => {
      output.show(lamps, 0);
      changes.push({ atS: t / 1000, lit: hardware.sense() });
      isFlashing = Object.values(lamps).some(
        (lamp) => lamp === 'flashingRed' || lamp === 'flashingAmber',
      );
    },
    journal: (line) => {
      if (line.kind === 'fact' && line.event.type === 'lamps.refused')
        problems.push(line.event.reason);
    },
  });
  simulation.start();
  const cycleS = programs?.[0]?.steps.reduce((sum, { splitS = 0 }) => sum + splitS, 0) ?? 0;
  await simulation.run(START_UP_MS + 2 * cycleS * 1000);
  void simulation.node(node).propose({ kind: 'order.give', intersection: id, order: 'flash' });
  await simulation.run(simulation.now() + FLASH_MS);
  if (!isFlashing) problems.push('the flash order was not carried out');
  return { changes, problems };
};
