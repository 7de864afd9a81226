/**
 * Checks that a store of an earlier release, which may have neither a history nor the features of
 * its members, is handed over whole in a merge.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replayLog } from '../../machines/cluster/consensus/stored-log.ts';
import { operatorPlanOf } from '../../machines/district/commands/plan-ids.ts';
import { intersectionsOf } from '../../machines/district/replicated-state/apply-command.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { openLevelStore } from '../../runtime/store/store-opening.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { removeFolder } from '../remove-folder.ts';
import { expectMerged, wait } from '../simulation/scenarios/merges.ts';
import { RELEASES, releasedFile } from './releases.ts';

test.each(RELEASES)(
  'the last store of $release is handed over to an empty board',
  async ({ release }) => {
    const path = mkdtempSync(join(tmpdir(), 'greenwave-released-'));
    onTestFinished(() => removeFolder(path));
    execFileSync('tar', ['xzf', releasedFile(release, 'store.tgz'), '-C', path]);
    const store = await openLevelStore(join(path, 'store', 'n2'), () => {});
    await store.close();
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
    expect(merged.history).toEqual(base.state.history);
    expect(merged.merges).toMatchObject({ conflicts: [], disputes: [] });
  },
);
