/**
 * Tests that `greenwave import` either writes a complete district file, or reports the error and
 * writes nothing.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { type ImportArguments, importCommand, runImport } from '../../../cli/commands/import.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { readDistrict } from '../../../runtime/district/files/district-file.ts';
import {
  hasScenarios,
  type Scenario,
  scenarioFile,
  twoLights,
  warnIfScenariosMissing,
} from '../../formats/sumo/read-fixture.ts';
import { withRows } from '../../formats/synchro/utdf-fixture.ts';
import { removeFolder } from '../../remove-folder.ts';

warnIfScenariosMissing('greenwave import of ingolstadt7 and cologne3');

const folder = mkdtempSync(join(tmpdir(), 'greenwave-import-'));
afterAll(() => removeFolder(folder));

const network = fileURLToPath(new URL('../../formats/sumo/two-lights.net.xml', import.meta.url));

const run = async (file: string, options: ImportArguments = {}) => {
  let text = '';
  let stderr = '';
  await runImport(file, options, {
    writeResult: (more) => {
      text += more;
    },
    writeMessage: (more) => {
      stderr += more;
    },
  });
  return { text, stderr };
};

const importError = (file: string, options: ImportArguments = {}) =>
  run(file, options).then(
    () => 'was imported',
    (error: Error) => `${error.name}: ${error.message}`,
  );

describe('greenwave import', () => {
  test('writes a valid district file', async () => {
    const output = join(folder, 'two.json');
    const { text, stderr } = await run(network, { output, name: 'pair' });
    const district = readDistrict(output);
    expect(district.name).toBe('pair');
    expect(text).toBe('');
    expect(stderr).toContain(
      'warning: west program night phase 0 (GGgrGGG): gives green to conflicting links',
    );
    expect(stderr).toContain(`pair: 2 intersections, 2 links, 3 warnings, written to ${output}`);
  });

  test('extends the pedestrian clearance to the crossing time, unless --as-filed is given', async () => {
    const hasty = join(folder, 'hasty.net.xml');
    const state = (lengthS: number, lit: string) => `<phase duration="${lengthS}" state="${lit}"/>`;
    const phases = state(30, 'GGGrr') + state(3, 'yyyrr') + state(9, 'rrrGr') + state(4, 'rrrrr');
    const program = `<tlLogic id="east" type="static" programID="hasty">${phases}</tlLogic>`;
    writeFileSync(hasty, twoLights.replace('</net>', `${program}</net>`));
    const clearanceS = async (options: ImportArguments) => {
      const { intersections } = JSON.parse((await run(hasty, options)).text) as DistrictFile;
      const walk = intersections[1]?.groups.find(({ kind }) => kind === 'pedestrian');
      return (walk?.amberS ?? 0) + (walk?.redClearanceS ?? 0);
    };
    expect(await clearanceS({})).toBeGreaterThanOrEqual(8);
    expect(await clearanceS({ asFiled: true })).toBe(4);
  });

  test('imports a scenario whose additional files override the programs of its network', async () => {
    writeFileSync(join(folder, 'two.net.xml'), twoLights);
    const state = (greenS: number, lit: string) => `<phase duration="${greenS}" state="${lit}"/>`;
    const phases = state(31, 'GGGrr') + state(3, 'yyyrr') + state(9, 'rrrGr') + state(8, 'rrrrr');
    const program = `<tlLogic id="east" programID="own" type="static">${phases}</tlLogic>`;
    writeFileSync(join(folder, 'tls.add.xml'), `<additional>${program}</additional>`);
    const input = '<net-file value="two.net.xml"/><additional-files value="tls.add.xml"/>';
    const configuration = `<configuration><input>${input}</input></configuration>`;
    for (const name of ['evening.sumocfg', 'evening.cfg.xml']) {
      writeFileSync(join(folder, name), configuration);
      const { text } = await run(join(folder, name), { name: 'evening' });
      const { intersections } = JSON.parse(text);
      expect(intersections[1].programs).toMatchObject([{ id: 'own', steps: [{ greenS: 31 }, {}] }]);
    }
    writeFileSync(join(folder, 'lost.sumocfg'), configuration.replace('two.net', 'lost.net'));
    expect(await importError(join(folder, 'lost.sumocfg'))).toBe(
      `OperatorError: ${join(folder, 'lost.net.xml')} does not exist`,
    );
  });

  test('formats the file for readability, with short lines and each pair on one line', async () => {
    const { text } = await run(network);
    const lines = text.split('\n');
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(100);
    expect(lines).toContain('        ["E-l", "W-s"],');
    expect(JSON.parse(text)).toMatchObject({ name: 'two-lights', expect: 2 });
  });

  test('writes the complete timing configuration, so that nothing depends on defaults', async () => {
    const { text } = await run(network);
    const { timing, discovery } = JSON.parse(text);
    expect(timing).toMatchObject({ heartbeatTimeoutMs: 3000, electionTimeoutMs: 5000 });
    expect(discovery).toEqual({ address: '239.255.255.250', port: 5007, tcpPort: 6000 });
  });

  test('prints the summary as one line of JSON', async () => {
    const { text, stderr } = await run(network, { output: join(folder, 'json.json'), json: true });
    expect(stderr).toBe('');
    expect(text.trim().split('\n')).toHaveLength(1);
    expect(JSON.parse(text)).toMatchObject({
      name: 'two-lights',
      links: 2,
      intersections: [
        { id: 'west', node: 'n1', groups: 6, stages: 3, programs: 1, conflicts: 6, yields: 3 },
        { id: 'east', node: 'n2', groups: 4, stages: 2, programs: 1, conflicts: 3, merges: 1 },
      ],
      warnings: [
        { place: 'west program night phase 0 (GGgrGGG)' },
        { place: 'west', code: 'sharedGreen', path: 'intersections[0].groups[1]' },
        { code: 'sharedGreen' },
      ],
    });
  });

  test('counts the timing warnings, and lists them in the JSON', async () => {
    const file = join(folder, 'short-amber.csv');
    writeFileSync(file, withRows('Yellow,2,2,2', 'Control Type,1,2', 'Control Type,2,2'));
    const output = join(folder, 'short-amber.json');
    const { stderr } = await run(file, { output, timingWarnings: 'all' });
    const printed = stderr.split('\n').filter((line) => /^(timing )?warning: /.test(line));
    expect(stderr).toContain('timing warning: ');
    expect(stderr).toContain(`, ${printed.length} warnings, written to`);
    const { warnings, plans } = JSON.parse((await run(file, { output, json: true })).text);
    expect(warnings).toHaveLength(printed.length);
    expect(warnings.at(-1)).toMatchObject({ place: '2', code: expect.any(String) });
    expect(stderr).toContain('plan short-amber: free,');
    expect(plans).toMatchObject([{ cycleS: 0, free: ['1', '2'] }]);
  });

  test('applies the times given as options', async () => {
    const { text } = await run(network, { amber: '2', redClearance: '1', minGreen: '7' });
    expect(JSON.parse(text).intersections[0].groups[0]).toMatchObject({
      amberS: 2,
      redClearanceS: 1,
      minGreenS: 7,
    });
  });

  test.each<[ImportArguments, string]>([
    [{ amber: 'three' }, '--amber must be between 0.1 and 600 seconds, but is “three”'],
    [{ amber: '0' }, '--amber must be'],
    [{ redClearance: '-1' }, '--red-clearance must be between 0 and 60 seconds, but is “-1”'],
    [{ minGreen: '' }, '--min-green must be'],
    [{ json: true }, '--json requires -o FILE'],
  ])('rejects %j', async (options, message) => {
    expect(await importError(network, options)).toContain(`OperatorError: ${message}`);
  });

  test('reports an invalid file and writes nothing', async () => {
    const broken = join(folder, 'broken.net.xml');
    const output = join(folder, 'broken.json');
    writeFileSync(broken, twoLights.slice(0, twoLights.indexOf('<request')));
    expect(await importError(broken, { output })).toMatch(
      /^OperatorError: .*broken\.net\.xml: line \d+: the file is truncated inside <junction>; nothing was imported$/,
    );
    expect(existsSync(output)).toBe(false);
    expect(await importError(join(folder, 'none.net.xml'))).toContain('does not exist');
    expect(await importError(network, { output: join(folder, 'no', 'such') })).toContain(
      'cannot be written: no such directory',
    );
  });

  test('has the documented options', () => {
    expect(importCommand.name()).toBe('import');
    expect(importCommand.options.map(({ long }) => long)).toEqual([
      '--output',
      '--force',
      '--name',
      '--amber',
      '--red-clearance',
      '--min-green',
      '--as-filed',
      '--new-phasing',
      '--trust-geometry',
      '--driving-side',
      '--main-street-priority',
      '--scenario-root',
      '--plan',
      '--street',
      '--signals',
      '--time-zone',
      '--timetable',
      '--json',
      '--timing-warnings',
    ]);
  });
});

describe.skipIf(!hasScenarios).each<[Scenario, number]>([
  ['ingolstadt7', 7],
  ['cologne3', 3],
])('greenwave import of %s', (name, count) => {
  test('writes a valid district file', async () => {
    const output = join(folder, `${name}.json`);
    const { stderr } = await run(scenarioFile(name), { output, amber: '3', minGreen: '5' });
    expect(readDistrict(output).intersections).toHaveLength(count);
    expect(stderr).toContain(`${name}: ${count} intersections`);
    expect(JSON.parse(readFileSync(output, 'utf8')).expect).toBe(count);
  });
});

describe('greenwave import of several Synchro files', () => {
  const morning = fileURLToPath(new URL('../../formats/synchro/main-street.csv', import.meta.url));
  const original = readFileSync(morning, 'utf8');
  const writePlanFile = (name: string, text: string) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    return { planFiles: [join(folder, name)] };
  };
  const plansIn = (text: string) => (JSON.parse(text) as DistrictFile).plans ?? [];

  test('creates one plan per file, named after the file', async () => {
    const evening = original
      .replaceAll(/(Cycle Length,\d),90/g, '$1,100')
      .replace('Offset,2,40', 'Offset,2,55')
      .replace('Start,2,40,10\nEnd,2,10,40', 'Start,2,55,15\nEnd,2,15,55');
    const { text, stderr } = await run(morning, writePlanFile('PM peak.csv', evening));
    expect(plansIn(text)).toMatchObject([
      { id: 'main-street', cycleS: 90, intersections: [{ offsetS: 12.5 }, { offsetS: 40 }] },
      { id: 'PM peak', cycleS: 100, intersections: [{ offsetS: 12.5 }, { offsetS: 55 }] },
    ]);
    expect(stderr).toContain('plan PM peak: cycle 100 s, 2 of 2 intersections');
  });

  test('numbers the plans of files with the same name', async () => {
    const { text } = await run(morning, writePlanFile('main-street.csv', original));
    expect(plansIn(text).map(({ id }) => id)).toEqual(['main-street1', 'main-street2']);
  });

  const runPeriods = (texts: Readonly<Record<string, string>>, options: ImportArguments) => {
    const [first = '', ...planFiles] = Object.entries(texts).flatMap(
      ([name, text]) => writePlanFile(name, text).planFiles,
    );
    return run(first, { ...options, planFiles });
  };

  test('names the plans after their directories, and schedules them in a time zone', async () => {
    const night = original.replaceAll(/(Control Type,\d),3/g, '$1,2');
    const { text, stderr } = await runPeriods(
      { 'AM/UTDF.csv': original, 'PM/UTDF.csv': original, 'late night.csv': night },
      {
        timeZone: 'America/Phoenix',
        timetable: ['daily 06:00 AM', 'daily 15:00 PM', 'daily 19:00 AM', 'daily 22:00 late night'],
      },
    );
    const { timeZone, timetable } = JSON.parse(text) as DistrictFile;
    expect(timeZone).toBe('America/Phoenix');
    expect(timetable?.tables[0]?.switches).toHaveLength(4);
    expect(stderr).toContain('2 of 2 intersections; starts daily 06:00 and daily 19:00');
    expect(stderr).toContain('plan late night: free, 2 of 2 intersections; starts daily 22:00');
  });

  test.each([
    [[], 'the default plan, which runs all day until others are scheduled'],
    [
      ['daily 06:00 -', 'daily 22:00 night'],
      'starts daily 06:00 (as the default plan) and daily 22:00',
    ],
  ])('says when the first plan runs by default, with the timetable %j', async (timetable, text) => {
    const { stderr } = await runPeriods(
      { 'night.csv': original, 'day.csv': original },
      { timetable, timeZone: 'UTC' },
    );
    expect(stderr).toContain(`plan night: cycle 90 s, 2 of 2 intersections; ${text}\n`);
    expect(stderr).toContain('plan day: cycle 90 s, 2 of 2 intersections; not scheduled yet');
  });

  test('says why a plan of the timetable cannot be imported', async () => {
    const swapped = original.replace('Phase1,2,,2,,,2,,,1,,,1', 'Phase1,2,,1,,,1,,,2,,,2');
    const options = { ...writePlanFile('PM.csv', swapped), signals: ['2'] };
    expect(await importError(morning, { ...options, timetable: ['daily 15:00 PM'] })).toMatch(
      /starts the plan PM, which cannot be imported.*\n.*at 2: their phases serve different movements/,
    );
    const { text } = await run(morning, {
      ...options,
      timetable: ['daily 06:00 main-street'],
      timeZone: 'UTC',
    });
    expect(plansIn(text)).toMatchObject([{ id: 'main-street' }]);
  });

  test('lets a pretimed signal follow its only plan if that is scheduled', async () => {
    const pretimed = original.replace('Control Type,1,3', 'Control Type,1,0');
    const { text } = await runPeriods(
      { 'day.csv': pretimed },
      { timetable: ['daily 06:00 day'], timeZone: 'UTC' },
    );
    expect((JSON.parse(text) as DistrictFile).intersections[0]?.control).toBe('coordinated');
  });

  test('imports the chosen signals, whatever the defects of the others', async () => {
    const damaged = original
      .replace('Yellow,1,3,', 'Yellow,1,#REF!,')
      .replace('Speed,3,,,40', 'Speed,3,,,fast');
    const texts = { 'AM.csv': damaged, 'PM.csv': damaged };
    const { text, stderr } = await runPeriods(texts, { signals: ['2'] });
    expect(plansIn(text)).toMatchObject(
      ['AM', 'PM'].map((id) => ({ id, intersections: [{ id: '2' }] })),
    );
    expect(stderr).toContain('these cells at node 3 are defective, but the import does not need');
  });

  test.each([
    [{ signals: ['7'] }, 'no signal has the number 7; the file has 1, 2'],
    [{ timetable: ['daily 06:00 main-street'] }, 'time zone; add --time-zone'],
    [{ timeZone: 'phoenix' }, 'did you mean America/Phoenix?'],
    [{ timetable: ['daily 06:00 AM'] }, 'unknown plan AM; the district file has main-street'],
  ])('refuses the options %j', async (options, message) => {
    expect(await importError(morning, options)).toContain(message);
  });

  test('says what runs if a later file has other lanes', async () => {
    const reversed = original.replace('Lanes,2,0,1,0,0,1,0,1,2', 'Lanes,2,0,1,0,0,1,0,1,3');
    const { stderr } = await run(morning, writePlanFile('PM.csv', reversed));
    expect(stderr).toContain(
      '2: plan PM differs in Lanes; it runs with the streets of main-street',
    );
  });

  test('accepts a plan whose file omits a turning movement', async () => {
    const { stderr } = await run(
      morning,
      writePlanFile('PM.csv', original.replace('Dest Node,2,3,', 'Dest Node,2,,')),
    );
    expect(stderr).toContain('plan PM: cycle 90 s, 2 of 2 intersections');
    expect(stderr).toContain('plan PM lacks NBL, which still gets green as in main-street');
  });

  test('keeps the first plan’s timing where the phases serve different movements', async () => {
    const swapped = original.replace('Phase1,2,,2,,,2,,,1,,,1', 'Phase1,2,,1,,,1,,,2,,,2');
    const { stderr } = await run(morning, writePlanFile('PM.csv', swapped));
    expect(stderr).toContain(
      "timing plan PM: uses the first plan's timing at 2: their phases serve different movements",
    );
  });

  test.each([
    [
      'PM.csv',
      'PM.csv: the file has defects:\n  node 1 has no BRP in [Phases]\n  node 2 has no BRP',
      original.replace(/^BRP.*$/gm, ''),
    ],
    ['Timing.csv', 'export all tables into one UTDF file', 'Timing Plans\nPLANID,INTID,S1,CL\n'],
    [
      'town.json',
      'town.json is not a UTDF file; specify one input file, and set the output file with -o',
      '{}',
    ],
  ])('reports the error in %s', async (name, message, text) => {
    expect(await importError(morning, writePlanFile(name, text))).toContain(message);
  });
});

test('the import says once that phases are skipped, and how to serve them anyway', async () => {
  const file = fileURLToPath(new URL('../../formats/synchro/main-street.csv', import.meta.url));
  const { stderr } = await run(file);
  expect(stderr.match(/.*undetected cyclist.*/g)).toEqual([
    expect.stringMatching(/at 2 signals, .* delete "skipWithoutCall"/),
  ]);
  const { text } = await run(file, { json: true, output: join(folder, 'skipped.json') });
  expect(text).toContain('undetected cyclist');
});
