/** Checks the traffic parameters (S0098) and their checksum (S0097). */
import { expect, test } from 'vitest';
import { toSettings } from '../../../../protocol/district/log/agreed-plans.ts';
import { district, SampleSite } from './sample-site.ts';

const read = (site: SampleSite) => ({
  checksum: site.read('S0097', 'checksum'),
  timestamp: site.read('S0097', 'timestamp'),
  config: Buffer.from(site.controller().parameters.base64, 'base64').toString(),
});

const editOffsets = (site: SampleSite, offsetS: number) => {
  const plans = district.plans.map((plan) => ({
    ...plan,
    intersections: plan.intersections.map((one) => ({ ...one, offsetS })),
  }));
  site.nowMs += 60_000;
  site.state = { ...site.state, planSet: { settings: [...toSettings({ plans })], files: [] } };
};

test('the parameters, their checksum and their date follow an edit of a named plan', () => {
  const site = new SampleSite();
  const before = read(site);
  editOffsets(site, 7);
  const after = read(site);
  expect(before.config).toContain('"offsetS":3');
  expect(after.config).toContain('"offsetS":7');
  expect(after.checksum).not.toEqual(before.checksum);
  expect(after.timestamp).not.toEqual(before.timestamp);
});

test('the checksum and its date stay while the plans have the same values', () => {
  const site = new SampleSite();
  const before = read(site);
  editOffsets(site, 3);
  expect(read(site)).toEqual(before);
});
