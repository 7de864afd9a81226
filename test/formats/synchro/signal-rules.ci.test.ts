/** The Synchro import keeps what a file says about phases, crossings and safety rules. */
import { describe, expect, test } from 'vitest';
import { importUtdf } from '../../../formats/synchro/import/import-utdf.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { sharedFacesOf } from '../../../protocol/district/shared-faces.ts';
import { statedMaxGreenS } from '../../../protocol/district/signal-rules.ts';
import { importNode, LEAD_LAG, mainStreet, withRows } from './utdf-fixture.ts';

describe('settings', () => {
  test.each([
    [0, 'fixed'],
    [1, 'actuated'],
    [2, 'actuated'],
    [3, 'coordinated'],
  ])('control type %i becomes %s', (type, control) => {
    expect(importNode(withRows(`Control Type,1,${type}`)).intersection?.control).toBe(control);
  });

  test.each([
    [0, false],
    [2, true],
    [3, false],
  ])('under control type %i, the split is a limit: %s', (type, isLimit) => {
    const through = importNode(withRows(`Control Type,1,${type}`)).group('W-sr');
    expect(through && statedMaxGreenS(through) === through.maxGreenS).toBe(isLimit);
  });

  test.each([
    ['free', 'Control Type,1,2', [23, 8]],
    ['coordinated with floating force-offs', 'InhibitMax,1,0,0,0,0,0,0,0,0', [23, 8]],
    ['coordinated with InhibitMax', 'InhibitMax,1,1,1,1,1,1,1,1,1', [undefined, undefined]],
  ])('the limits of the side street and its left arrow, %s', (_, row, limitsS) => {
    const groups = ['S-sr', 'S-l'].flatMap((id) => importNode(withRows(row)).group(id) ?? []);
    expect(groups.map(statedMaxGreenS)).toEqual(limitsS);
  });

  test.each([
    ['a longer split', ['Start,2,40,5', 'End,2,5,40', 'LocalStart,2,0,55'], 30],
    ['InhibitMax', ['InhibitMax,2,1,1'], undefined],
  ])('a later plan with %s lifts the limit of the first', (_, rows, limitS) => {
    const plans = [mainStreet, withRows(...rows)].map((text, k) => ({
      id: `p${k}`,
      tables: readTables(text),
    }));
    const { intersections } = importUtdf(mainStreet, { name: 'main', plans }).district;
    const side = intersections[1]?.groups.filter(({ number }) => number === 2);
    expect(side?.map(statedMaxGreenS)).toEqual([limitS]);
  });

  test('the number, street names, passage times and speeds are kept', () => {
    const { intersection, group, messages } = importNode(withRows('Name,1,Elm,Elm,Oak,Oak'));
    expect(intersection).toMatchObject({ number: 1, name: 'Elm / Oak' });
    expect(group('W-sr')).toMatchObject({ passageS: 3, speedMps: 17.88, minRedS: 1 });
    expect(group('W-l')?.passageS).toBe(1.5);
    expect(messages).toEqual([]);
  });

  test.each([
    [0, undefined, { onCall: true }],
    [1, 'minimum', { onCall: true }],
    [2, 'minimum', { recall: 'minimum' }],
    [3, 'maximum', { recall: 'minimum' }],
    [4, 'minimum', { recall: 'minimum', restInWalk: true }],
  ])('recall %i gives the vehicles recall %s and the crossing %j', (value, recall, crossing) => {
    const { group } = importNode(withRows(`Recall,1,0,3,0,${value},0,3,0,0`));
    expect(group('N-sr')?.recall).toBe(recall);
    expect(group('N-ped')).toMatchObject(crossing);
  });

  test('the waiting limit is stated only if a cycle can exceed the default', () => {
    expect(importNode(mainStreet).intersection).not.toHaveProperty('maxWaitS');
    const rows = ['Cycle Length,2,200', 'Start,2,40,190', 'End,2,190,40', 'LocalStart,2,0,150'];
    expect(importNode(withRows(...rows), '2').intersection?.maxWaitS).toBe(200);
  });
});

test.each([
  ['right', '1,0,0', '2,,', '2,,'],
  ['left', '0,0,1', ',,1', ',,2'],
])(
  'a %s turn in the lane of the opposite turn has the green of that lane',
  (_, lanes, shared, phases) => {
    const { intersection, greens } = importNode(
      withRows(
        `Lanes,2,${lanes},0,0,0,1,2,0,1,2,0`,
        `Shared,2,${shared},,,,0,2,,0,2,`,
        `Phase1,2,${phases},,,,,1,,,1,`,
        'PermPhase1,2,,,,,,,1,,1,1,,1',
      ),
      '2',
    );
    const [left, right] = [/^S-r?l$/, /^S-rl?$/].map(
      (name) => greens[intersection?.groups.find(({ id }) => name.test(id))?.id ?? ''],
    );
    expect(left).toHaveLength(1);
    expect(right).toEqual(left);
  },
);

describe('stages', () => {
  test('lead-lag phases are paired by time', () => {
    const { intersection, parts } = importNode(withRows(...LEAD_LAG));
    expect(parts[0]?.splits.slice(0, 3)).toEqual([
      { stage: '2+5', splitS: 15 },
      { stage: '2+6', splitS: 22.5 },
      { stage: '1+6', splitS: 13 },
    ]);
    expect(intersection?.adaptiveStages?.map(({ id }) => id)).toContain('1+5');
  });

  test('an overlap stays green between its phases, and ends with its longest times', () => {
    const { greens, group } = importNode(
      withRows('Phase1,1,3,8,,7,4,,5,2,2,1,6', 'Phase2,1,,,,,,,,,3'),
    );
    expect(greens['W-r']).toEqual([{ fromS: 13, untilS: 57.5 }]);
    expect(group('W-r')).toMatchObject({ amberS: 3.5, redClearanceS: 1.5, recall: 'minimum' });
  });

  test('a split below the minimum green is lengthened, and the main street keeps its start', () => {
    const { parts, greens, messages } = importNode(withRows('MinGreen,2,10,27'), '2');
    expect(parts[0]).toMatchObject({ offsetS: 40, splits: [{ splitS: 58 }, { splitS: 32 }] });
    expect(greens['N-srl']).toEqual([{ fromS: 58, untilS: 85 }]);
    expect(messages).toEqual([expect.stringContaining('minimum green of S-srl, N-srl')]);
  });

  test('a split below the change interval, which has a negative MaxGreen, is lengthened', () => {
    const rows = ['MaxGreen,2,83,-3', 'Start,2,40,38', 'End,2,38,40', 'LocalStart,2,0,88'];
    const { parts } = importNode(withRows(...rows), '2');
    expect(parts[0]?.splits.map(({ splitS }) => splitS)).toEqual([77, 13]);
  });

  test('a cycle that is too short for the minimum greens is lengthened', () => {
    const { parts } = importNode(withRows('MinGreen,2,55,35'), '2');
    expect(parts[0]).toMatchObject({ cycleS: 100, splits: [{ splitS: 60 }, { splitS: 40 }] });
  });

  /** Gives node 2 a third phase of 10 s that serves no movement. */
  const thirdPhase = [
    'BRP,2,111,112,211',
    'MinGreen,2,10,8,5',
    'VehExt,2,3,2.5,0',
    'Yellow,2,3.5,3.5,2',
    'AllRed,2,1.5,1.5,1',
    'Recall,2,3,0,3',
    'Start,2,40,10,30',
    'End,2,10,30,40',
    'LocalStart,2,0,60,80',
  ];

  test('a dummy phase holds all traffic for its split', () => {
    const { greens, group, parts } = importNode(withRows(...thirdPhase), '2');
    expect(greens['N-srl']).toEqual([{ fromS: 60, untilS: 75 }]);
    expect(group('phase3')).toMatchObject({ number: 3, recall: 'maximum', maxGreenS: 7 });
    expect(parts[0]?.splits.at(-1)).toEqual({ stage: '3', splitS: 10 });
  });

  test('a pedestrian phase has only its crossing, with a buffer of at least 3 s', () => {
    const text = `${withRows(...thirdPhase, 'AllRed,2,1.5,1.5,0')}Walk,2,,,3\nDontWalk,2,,,4\n`;
    const { intersection, greens, group } = importNode(text, '2');
    expect(intersection?.stages.at(-1)).toEqual({ id: '3', green: ['ped3'] });
    expect(group('ped3')).toMatchObject({ amberS: 4, redClearanceS: 3, recall: 'minimum' });
    expect(greens['ped3']).toEqual([{ fromS: 80, untilS: 83 }]);
  });
});

describe('turns', () => {
  test('a left arrow that shares its phase with the through movement keeps its own group', () => {
    const { intersection, greens } = importNode(
      withRows('Phase1,1,3,8,,7,4,,,2,,1,1', 'Phase2,1,,,,,,,,,,,2', 'PermPhase1,1,8,,,4,,,2,,,2'),
    );
    expect(greens['E-sr']).toEqual([{ fromS: 0, untilS: 45.5 }]);
    expect(greens['E-l']).toMatchObject([{ untilS: 9 }, { fromS: 13, permissive: true }]);
    expect(intersection?.opposing).toContainEqual(['E-l', 'W-sr']);
  });

  test('a permitted turn whose oncoming traffic can stay green without it has its own group', () => {
    const { intersection } = importNode(withRows('Phase1,1,,8,,7,4,,5,2,,1,6'));
    expect(intersection?.stages.at(-1)?.permissive).toEqual(['S-l', 'N-l']);
    expect(intersection?.opposing).toContainEqual(['S-l', 'N-sr']);
    expect(intersection?.conflicts).not.toContainEqual(['S-l', 'S-sr']);
  });

  test('a right turn with an overlap yields only to the crossing on its own side', () => {
    const { intersection } = importNode(
      withRows('Phase1,1,3,8,,7,4,,5,2,3,1,6', 'PermPhase1,1,8,,,4,,,2,,2,6'),
    );
    expect(intersection?.yields).toContainEqual(['W-r', 'W-ped']);
    expect(intersection?.conflicts).not.toContainEqual(['W-r', 'E-ped']);
    expect(intersection?.conflicts).toContainEqual(['W-r', 'N-ped']);
  });

  test('a right turn with an overlap opposes the oncoming left turn, and keeps its trap', () => {
    const { intersection, messages } = importNode(
      withRows('Phase1,1,3,8,,7,4,,5,2,3,1,6', 'PermPhase1,1,8,,,4,,,2,,2,6'),
    );
    expect(intersection?.opposing).toContainEqual(['E-l', 'W-r']);
    expect(intersection?.yellowTraps).toEqual([['E-l', 'W-r']]);
    expect(messages).toContainEqual(expect.stringContaining('E-l ends while W-r stays green'));
  });

  test('the matrix holds the longer change interval of a permitted phase', () => {
    const row = importNode(mainStreet).intersection?.intergreensS?.['W-l'];
    expect(row).toMatchObject({ 'S-l': 5, 'N-sr': 5 });
    expect(row).not.toHaveProperty('E-sr');
  });

  test('only a yellow trap that the file contains is accepted, with a warning', () => {
    expect(importNode(mainStreet).intersection).not.toHaveProperty('yellowTraps');
    const { intersection, messages } = importNode(withRows(...LEAD_LAG));
    expect(intersection?.yellowTraps).toEqual([['W-l', 'E-sr']]);
    expect(messages).toEqual([expect.stringContaining('yellow trap: the permitted turn W-l')]);
  });
});

describe('crossings', () => {
  test('a crossing has a flashing hand, a buffer and a walk that starts no later than turns', () => {
    const { intersection, group } = importNode(withRows('Phase1,1,,8,,7,4,,5,2,,1,6'));
    expect(group('W-ped')).toMatchObject({ head: 'flashingDontWalk', redClearanceS: 5 });
    expect(intersection?.yields).toContainEqual(['S-l', 'N-ped']);
    expect(group('N-ped')?.leadingIntervalS).toBe(0);
  });

  test('a crossing states no leading interval for the circular green of a five-section head', () => {
    const { intersection, group } = importNode(mainStreet);
    expect(intersection?.yields).toContainEqual(['E-l', 'W-ped']);
    expect(group('W-ped')?.leadingIntervalS).toBeUndefined();
    expect(intersection && sharedFacesOf(intersection)).toContainEqual(['E-l', 'E-sr']);
  });

  test('a crossing with pedestrian calls has a push button, even beside a coordinated phase', () => {
    expect(importNode(withRows('PedCalls,1,,0,,5,,0,,5')).group('W-ped')?.onCall).toBe(true);
  });

  test('a crossing that is longer than its split runs on call, and the splits are unchanged', () => {
    const { group, parts, messages } = importNode(withRows('DontWalk,1,,40,,14,,12,,14'));
    expect(group('W-ped')?.onCall).toBe(true);
    expect(parts).toEqual(importNode(mainStreet).parts);
    expect(messages).toEqual([expect.stringContaining('too short for W-ped')]);
  });
});
