/** The report of a Synchro retiming: its first page, its warnings and its timing sheets. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { formatUtdfRetiming } from '../../../cli/output/retime-utdf-text.ts';
import { IMPLAUSIBLE_VOLUME } from '../../../studies/retime-synchro/analysis/volume-checks.ts';
import { describeOutcome } from '../../../studies/retime-synchro/output/finding.ts';
import { buildStreetDiagrams } from '../../../studies/retime-synchro/output/planned-diagrams.ts';
import { renderUtdfReport } from '../../../studies/retime-synchro/output/report.ts';
import { buildControllerSheet } from '../../../studies/retime-synchro/output/sheets.ts';
import { groupWarnings } from '../../../studies/retime-synchro/output/warnings.ts';
import { externalData } from '../../external-data.ts';
import { lock, retime, retimeWith, street, withPushButtons } from './street-fixture.ts';

const keep = (text: string) => retime(lock(text), { minS: 120 });
const render = ({ retiming }: ReturnType<typeof keep>, options = {}) =>
  renderUtdfReport(retiming, { title: 'Study', command: [], ...options });

test('the first page has the finding, the figures and a diagram, and each controller has a sheet', () => {
  const [firstPage, rest = ''] = render(keep(street(2))).split('</header>');
  expect(firstPage).toMatch(/existing timing is kept.*Bandwidth.*Main Street.*<svg/s);
  expect(rest.match(/<section class="sheet"/g)).toHaveLength(2);
});

test('the first page marks the figures that include a signal which its mean delay leaves out', () => {
  const impossible = 'Volume,1,60,140,50,70,140,60,80,9000,40,60,600,60';
  const [firstPage = ''] = render(keep(street(2, impossible))).split('</header>');
  expect(firstPage).toContain('Figures marked † include signal 1, whose volumes are impossible.');
  for (const name of [
    'per crossing (s)',
    'Cycle (s)',
    'eastbound',
    'westbound',
    'Time-space diagram',
  ])
    expect(firstPage).toContain(`${name} †`);
  expect(firstPage).not.toContain('and signal (s) †');
  expect(render(keep(street(2)))).not.toContain('†');
});

test('a title and an author stay text', () => {
  const report = render(keep(street(1)), { title: '<b>T</b>', author: '"><i>A & B' });
  expect(report).toContain('<h1>&lt;b&gt;T&lt;/b&gt;</h1>');
  expect(report).toContain('Prepared by &quot;&gt;&lt;i&gt;A &amp; B');
  expect(report).not.toMatch(/<[bi]>/);
});

describe('the finding', () => {
  test('names a neighbour outside the study that loses its green wave', () => {
    const result = retime(street(2), { signals: ['1'], minS: 70 });
    expect(describeOutcome(result)).toContain('Outside the study, the common cycle with signal 2');
    expect(describeOutcome(retime(street(2), { minS: 70 }))).not.toContain('Outside the study');
  });

  test('says that coordination ends within the study, and the diagram then has no band', () => {
    const result = retime(street(2, 'Lock Timings,2,1'), { minS: 70 });
    expect(describeOutcome(result)).toContain('Within the study, coordination is lost at signal 2');
    const [diagram] = buildStreetDiagrams(result.retiming);
    expect(diagram?.before.ways.flatMap(({ bands }) => bands)).not.toEqual([]);
    expect(diagram?.after.ways.flatMap(({ bands }) => bands)).toEqual([]);
  });

  test('says that a column with traffic was not read', () => {
    expect(describeOutcome(keep(street(1).replace(',NBR,', ',NBRight,')))).toContain(
      'were not read',
    );
    expect(describeOutcome(keep(street(1)))).not.toContain('were not read');
  });
});

describe('warnings', () => {
  test('a split that is shorter than its push-button crossing is named once, by its phase', () => {
    const result = keep(withPushButtons(street(1, 'DontWalk,1,,11,,30,,11,,30')));
    const item = 'Signal 1 (Avenue 1 / Main Street): phases 4, 8: 35 s instead of 42.5 s';
    for (const text of [render(result), formatUtdfRetiming(result, [])]) {
      expect(text).not.toMatch(/fixed-time|-ped\b/);
      expect(text.split('42.5 s')).toHaveLength(2);
      expect(text).toContain(item);
    }
    expect(result.districtWarnings).toMatchObject([
      { message: expect.stringMatching(/leaves its cycle/) },
    ]);
  });

  test('a short split of a pretimed crossing is named once, as a limit that is not met', () => {
    const result = keep(street(1, 'Control Type,1,0', 'DontWalk,1,,11,,30,,11,,15'));
    expect(groupWarnings(result).filter(({ items }) => `${items}`.includes('42.5'))).toMatchObject([
      { topic: 'Limits that are not met' },
    ]);
  });

  test.each([
    ['implausible-volume', 'reworded', 'Implausible volumes'],
    ['no-volume', 'reworded', 'Lanes without a volume'],
    ['no-turn-on-red', 'reworded', 'Right turns that cross other traffic'],
    ['no-volume', `${IMPLAUSIBLE_VOLUME}reworded`, 'Lanes without a volume'],
    [undefined, 'reworded', 'Other warnings about the input'],
  ])('a warning with the code %s and the text "%s" belongs to: %s', (code, message, topic) => {
    const warnings = [{ location: '1', message, ...(code && { code }) }];
    const groups = groupWarnings({ ...keep(street(1)), warnings });
    expect(groups.filter(({ items }) => `${items}`.includes('reworded'))).toMatchObject([
      { topic },
    ]);
  });

  test('the study gives its warning about a volume a code', () => {
    const { warnings } = keep(street(1, 'Volume,1,60,140,50,70,140,60,80,9000,40,60,600,60'));
    expect(warnings.map(({ code }) => code)).toContain('implausible-volume');
  });

  test('a yellow trap is named by its movements', () => {
    const lagging = ['Start', 'LocalStart'].map((row) => `${row},1,30,100,50,65,100,0,50,65`);
    const result = keep(
      street(
        1,
        'BRP,1,112,111,211,212,121,122,221,222',
        ...lagging,
        'End,1,50,30,65,100,0,50,65,100',
      ),
    );
    expect(groupWarnings(result).find(({ topic }) => topic === 'Yellow traps')?.items).toEqual([
      expect.stringContaining('the permitted green of EBL ends while WBT stays green'),
    ]);
  });
});

describe('timing sheets', () => {
  const readRows = (...rows: string[]) =>
    Object.fromEntries(
      buildControllerSheet(keep(street(1, ...rows))).map(([name, ...cells]) => [name, `${cells}`]),
    );

  test('a force-off is the end of the green, in local and in system time', () => {
    const rows = readRows(
      'Offset,1,30',
      'Start,1,10,30,80,95,10,30,80,95',
      'End,1,30,80,95,10,30,80,95,10',
    );
    expect(rows).toMatchObject({
      'Force-off, local (s)': '116,44.5,61,94.5,116,44.5,61,94.5',
      'Force-off, system (s)': '26,74.5,91,4.5,26,74.5,91,4.5',
      'Force-off mode': 'Float,Coord.,Float,Float,Float,Coord.,Float,Float',
      Recall: 'None,Max,None,None,None,Max,None,None',
      'Passage time (s)': '2,2,2,2,2,2,2,2',
    });
  });

  test('a free-running controller has no force-offs, and a pretimed one no recalls', () => {
    expect(readRows('Control Type,1,2')['Force-off, local (s)']).toBe(',,,,,,,');
    expect(readRows('Control Type,1,0')).toMatchObject({ Recall: ',,,,,,,' });
  });

  const tempe = externalData('field/tempe/UTDF.csv');
  test.skipIf(!existsSync(tempe))('the force-offs of Tempe are its LocalYield and Yield', () => {
    const { signals, retiming } = retimeWith(lock(readFileSync(tempe, 'utf8')), {
      signals: ['3', '5', '6', '10', '503'],
    });
    const { tables } = retiming.input;
    const errorsS = signals.flatMap(({ id, phases }) =>
      phases.flatMap(({ number, forceOff }) => {
        const read = (record: string) =>
          tables.number(tables.phases.get(id)?.get(record)?.get(`d${number}`)) ?? Number.NaN;
        return forceOff
          ? [forceOff.localS - read('localyield'), forceOff.systemS - read('yield')]
          : [];
      }),
    );
    expect(errorsS.length).toBeGreaterThan(60);
    expect(errorsS.filter((errorS) => !(Math.abs(errorS) < 0.05))).toEqual([]);
  });
});
