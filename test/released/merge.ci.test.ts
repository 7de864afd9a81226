/**
 * Checks that a store of an earlier release, which may have neither a history nor the features of
 * its members, is handed over whole in a merge.
 */

import { expect, test } from 'vitest';
import { operatorPlanOf } from '../../machines/district/commands/plan-ids.ts';
import { replayLog } from '../../machines/district/replicated-state/log-replay.ts';
import { intersectionsOf } from '../../protocol/district/log/roster.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { listOperatorEntries } from '../operator-entries.ts';
import { expectMerged, wait } from '../simulation/scenarios/merges.ts';
import { RELEASES, releasedFile } from './releases.ts';
import { readStore, unpackStores } from './stores.ts';

test.each(RELEASES)(
  'the last store of $release is handed over to an empty board',
  async ({ release }) => {
    const store = await readStore(unpackStores(release).get('n2') ?? '');
    const { group, vote, log } = store.recovered;
    const base = replayLog(log, group?.voters);

    const district = { ...readDistrict(releasedFile(release, 'arterial.json')), expect: 1 };
    const city = createSimulation({ seed: 1, district });
    const puts = Object.entries({ group, vote, base }).map(([key, value]) => ({ key, value }));
    const ignore = () => {};
    city.node('n2').disk.open(ignore, ignore).write({ puts, removes: [] }, ignore);
    city.start(['n1']);
    await wait(city, 8_000);
    city.start(['n2']);

    const merged = await expectMerged(city);
    expect(intersectionsOf(merged)).toEqual(intersectionsOf(base.state));
    expect(operatorPlanOf(merged)).toEqual(operatorPlanOf(base.state));
    expect(merged.orders).toEqual(base.state.orders);
    expect(listOperatorEntries(merged.history)).toMatchObject(base.state.history ?? []);
    expect(merged.merges).toMatchObject({ conflicts: [], disputes: [] });
  },
);
