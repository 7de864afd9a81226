/** Runs `--trust-geometry` in SUMO, on two junctions that share one traffic light. */

import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findSumo } from '../../../../formats/sumo/io/executables.ts';
import { drive } from '../../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../../studies/drive/drive-setup.ts';
import { PROGRAM } from '../../../program.ts';
import { removeFolder } from '../../../remove-folder.ts';
import { warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import { canRun, formatConfiguration } from '../../../studies/drive/summary/crossroads.ts';

warnIfSumoMissing('--trust-geometry in SUMO');

const GRID =
  '--grid --grid.x-number 2 --grid.y-number 1 --grid.x-length 60 --grid.attach-length 100 ' +
  '--tls.set A0,B0 --tls.join --tls.join-dist 80 --tls.allred.time 2 --no-turnarounds';

/** Vehicles creep at 1 m/s from the north of A0 into the street to B0, where traffic crosses. */
const ROUTES = `<routes><vType id="creeping" maxSpeed="1"/>
<flow id="creeping" type="creeping" from="top0A0" to="B0right0" departPos="-10" end="200" period="40"/>
<flow id="crossing" from="bottom1B0" to="B0top1" end="300" period="4"/></routes>`;

const makeScenario = (): string => {
  const cwd = mkdtempSync(join(tmpdir(), 'greenwave-geometry-'));
  onTestFinished(() => removeFolder(cwd));
  execFileSync(findSumo('netgenerate', process.env), [...GRID.split(' '), '-o', 'town.net.xml'], {
    cwd,
  });
  writeFileSync(join(cwd, 'town.rou.xml'), ROUTES);
  writeFileSync(join(cwd, 'town.add.xml'), '<additional/>');
  const options = { end: 300, 'collision.check-junctions': 'true' };
  writeFileSync(join(cwd, 'town.sumocfg'), formatConfiguration(options));
  return cwd;
};

describe.skipIf(!canRun)('--trust-geometry', () => {
  test('holds a creeping vehicle at the inner signal while the other street has green', async () => {
    const file = join(makeScenario(), 'town.sumocfg');
    const setup = await prepareDrive(file, { trustGeometry: true, sensing: 'loops' }, () => {});
    const { id = '', groups = [], conflicts = [] } = setup.district.intersections[0] ?? {};
    const [entry, inner = '', crossing = ''] = [
      'top0A0_0 A0B0_0',
      'A0B0_0 B0right0_0',
      'bottom1B0_0 B0top1_0',
    ].map(
      (lanes) =>
        groups.find(({ movements }) => movements?.some(({ from, to }) => `${from} ${to}` === lanes))
          ?.id,
    );
    expect(conflicts.map((pair) => pair.toSorted())).not.toContainEqual([entry, crossing].sort());
    const { recording, ...outcome } = await drive({
      ...setup,
      trajectorySpan: { fromMs: 0, toMs: 300_000 },
    });
    const lampsOfLateVehicles = recording.moments.flatMap(({ ms, sightings }) => {
      const lamps = recording.changesOf(id).findLast(({ atMs }) => atMs <= ms)?.lamps ?? {};
      const isLate = sightings.some(({ group }) => group === inner) && lamps[crossing] === 'green';
      return isLate ? [lamps[inner]] : [];
    });
    expect(new Set(lampsOfLateVehicles)).toEqual(new Set(['red']));
    expect(outcome).toMatchObject({ junctionCollisionsChecked: true, collisions: 0, unsafe: 0 });
  });

  test.each([
    [[], /restrict adaptive control at: joinedS_A0_B0\. .* add --trust-geometry/],
    [['--trust-geometry'], /With --trust-geometry, .*: joinedS_A0_B0\. .*better phasing/],
  ])('is named in the report of a study with %j', async (flags, note) => {
    const cwd = makeScenario();
    const line = 'drive town.sumocfg --until 20 --seeds 1..1 --jobs 1 --report r.html';
    const args = [PROGRAM, ...line.split(' '), ...flags];
    const { stderr } = await promisify(execFile)(process.execPath, args, { cwd });
    expect(readFileSync(join(cwd, 'r.html'), 'utf8')).toMatch(note);
    expect(stderr).toMatch(/warning: joinedS_A0_B0: .*--trust-geometry/);
  });

  test('the report on an imported file names its review mark and its priority', async () => {
    const cwd = makeScenario();
    const run = (line: string) =>
      promisify(execFile)(process.execPath, [PROGRAM, ...line.split(' ')], { cwd });
    const district = JSON.parse((await run('import town.sumocfg --trust-geometry')).stdout);
    district.intersections[0].pedestrianPriority = true;
    writeFileSync(join(cwd, 'town.json'), JSON.stringify(district));
    await run('drive town.sumocfg --district town.json --until 20 --seeds 1..1 --report r.html');
    const report = readFileSync(join(cwd, 'r.html'), 'utf8');
    expect(report).toMatch(/as unreviewed: joinedS_A0_B0\. .*--trust-geometry/);
    expect(report).toMatch(/Priority<.{0,40}>Pedestrians</s);
  });
});
