/** The diagrams of a single signal show its streets with their speed limits. */
import { expect, test } from 'vitest';
import { readSumoNetwork } from '../../../formats/sumo/network/sumo-network.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { selectReportView } from '../../../studies/diagrams/report-view.ts';

test('a district whose lanes are not those of the network has the speeds of its signal groups', async () => {
  const district = createDistrict(1);
  const intersections = district.intersections.map((one) => ({
    ...one,
    groups: one.groups.map((group) => ({ ...group, speedMps: 19.44 })),
  }));
  const roads = await readSumoNetwork(['<net/>']);
  const view = selectReportView({ ...district, intersections }, { beginS: 0, roads });
  expect(view?.corridor.ways.map(({ speedMps }) => speedMps)).toEqual([19.44, 19.44]);
});
