/** Runs the oracle for empty greens on small scenarios in SUMO. */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { prepareDrive } from '../../studies/drive/drive-setup.ts';
import { driveWithOracle } from '../../tools/bench/empty-greens/judged-run.ts';
import { EMPTY_GREEN_S_MAX } from '../../tools/bench/empty-greens/oracle.ts';
import { Sandbox } from '../e2e/processes.ts';
import { externalData } from '../external-data.ts';
import { canRun } from '../studies/drive/summary/crossroads.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

/** The main street is empty after 35 s, and a car comes every 14 s on the slow side street. */
const TOWN = {
  'town.nod.xml': `<nodes><node id="X" x="0" y="0" type="traffic_light" tlType="actuated"/>
    <node id="N" x="0" y="300"/><node id="S" x="0" y="-300"/>
    <node id="W" x="-300" y="0"/><node id="E" x="300" y="0"/></nodes>`,
  'town.edg.xml': `<edges><edge id="NX" from="N" to="X"/><edge id="XS" from="X" to="S"/>
    <edge id="WX" from="W" to="X" speed="8.33"/><edge id="XE" from="X" to="E" speed="8.33"/></edges>`,
  'town.rou.xml': `<routes><flow id="main" from="NX" to="XS" end="9" period="3" departSpeed="max"/>
    <flow id="side" from="WX" to="XE" begin="30" end="170" period="14" departSpeed="max"/></routes>`,
  'town.sumocfg': `<configuration><net-file value="town.net.xml"/>
    <route-files value="town.rou.xml"/><end value="200"/></configuration>`,
};
const QUIET_MAP = externalData('maps/quad-intersection-walk/quad-intersection-walk.sumocfg');

const run = async (file: string) => driveWithOracle(await prepareDrive(file, {}, () => {}));

describe.skipIf(!canRun)('adaptive control', () => {
  test('does not let a car wait beside an empty street until the next one has come', async () => {
    for (const [name, text] of Object.entries(TOWN)) writeFileSync(sandbox.path(name), text);
    const words = '-n town.nod.xml -e town.edg.xml -o town.net.xml -X never -W'.split(' ');
    execFileSync(findSumo('netconvert', process.env), words, { cwd: sandbox.folder });
    const { emptyGreens, longestRedS } = await run(sandbox.path('town.sumocfg'));
    expect(emptyGreens).toEqual([]);
    expect(longestRedS).toBeLessThanOrEqual(10);
  });

  test.skipIf(!existsSync(QUIET_MAP))('invents no traffic for a quiet side street', async () => {
    const { emptyGreens, longestRedS } = await run(QUIET_MAP);
    // Short periods always occur, and prove that the oracle sees the run.
    expect(emptyGreens).not.toEqual([]);
    expect(emptyGreens.filter(({ durationS }) => durationS > EMPTY_GREEN_S_MAX)).toEqual([]);
    expect(longestRedS).toBeLessThanOrEqual(60);
  });
});
