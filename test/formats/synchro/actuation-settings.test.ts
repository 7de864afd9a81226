/** The import follows a controller's rings, `DualEntry`, `DetectType` and `DetectPhase`. */
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { importNode, mainStreet, withRows } from './utdf-fixture.ts';

test.each(['1', '2'])('controller %s has rings, however many', (id) => {
  expect(importNode(mainStreet, id).intersection?.hasRings).toBe(true);
});

describe('DualEntry', () => {
  const importEntries = (cells: string, ...rows: string[]) => {
    const { intersection } = importNode(withRows(`DualEntry,1,${cells}`, ...rows));
    const { groups = [], adaptiveStages = [] } = intersection ?? {};
    return {
      single: groups.flatMap(({ number, singleEntry }) => (singleEntry ? number : [])).sort(),
      idle: adaptiveStages.flatMap(({ id }) => (id.includes('+') ? [] : id)).sort(),
    };
  };

  test.each([
    ['on the through phases changes nothing', '0,1,0,1,0,1,0,1', [], []],
    ['is not needed on recall', '0,0,0,1,0,0,0,1', [], []],
    ['off in one ring lets the other run alone', '0,1,0,1,0,1,0,0', [7, 8], ['3', '4']],
    ['on a turn lets it run instead of the through phase', '0,1,0,1,0,1,1,0', [8], []],
  ])('%s', (_, cells, single, idle) => {
    expect(importEntries(cells)).toEqual({ single, idle });
  });

  test('has no effect on a pretimed signal', () => {
    expect(importEntries('0,0,0,0,0,0,0,0', 'Control Type,1,0')).toEqual({ single: [], idle: [] });
  });

  test('off exposes a permitted turn to a yellow trap, so it gets a signal group of its own', () => {
    const rows = ['Phase1,1,,8,,,4,,5,2,,1,6', 'MinGreen,1,5,10,,8,5,10,,8'];
    const sheet = ['MaxGreen,1,9,32.5,,35,11,30.5,,35', 'Start,1,12.5,25.5,,63,12.5,27.5,,63'];
    const ends = ['End,1,25.5,63,,12.5,27.5,63,,12.5', 'LocalStart,1,0,13,,50.5,0,15,,50.5'];
    const opposingOf = (cells: string) =>
      importNode(withRows(...rows, ...sheet, ...ends, `DualEntry,1,${cells}`)).intersection
        ?.opposing;
    expect(opposingOf('0,1,,1,0,1,,1')).not.toContainEqual(['S-l', 'N-srl']);
    expect(opposingOf('0,1,,1,0,1,,0')).toContainEqual(['S-l', 'N-srl']);
  });
});

describe('the detectors of the northbound left turn, whose arrow is phase 3,', () => {
  const DETECTORS = ['DetectPos1,1,0', 'DetectSize1,1,20', 'DetectPos2,1,94', 'DetectSize2,1,6'];
  const importDetectors = (...rows: string[]) => {
    const { district, intersection, messages } = importNode(withRows(...DETECTORS, ...rows));
    const lanes = intersection?.lanes?.filter((one) => one.stopLineDetector ?? one.advanceDetector);
    const [{ stopLineDetector: stopLine, advanceDetector: advance } = {}, ...others] = lanes ?? [];
    expect(others).toEqual([]);
    const remarks = messages.flatMap((one) => /^no detector \w+ [^,]+/.exec(one) ?? []);
    return { district, result: { stopLine, advance, remarks } };
  };
  const callOnly = { calls: ['S-l'], extends: [] };
  const through = { calls: ['S-sr'], extends: ['S-sr'] };

  test.each([
    [
      'call and extend their arrow',
      ['DetectType1,1,3', 'DetectPhase1,1,3', 'DetectPhase2,1,0'],
      {},
    ],
    ['also serve its permitted phase', ['DetectPhase1,1,3', 'DetectPhase2,1,8'], {}],
    ['have further flags', ['DetectType1,1,35'], {}],
    [
      'call at the stop line, and extend in advance',
      ['DetectType1,1,1', 'DetectType2,1,2'],
      { stopLine: callOnly, advance: { calls: [], extends: ['S-l'] } },
    ],
    [
      'only call',
      ['DetectType1,1,1', 'numDetects,1,1'],
      { stopLine: callOnly, remarks: ['no detector extends S-l'] },
    ],
    [
      'belong to the through phase',
      ['DetectPhase1,1,8'],
      { stopLine: through, advance: through, remarks: ['no detector calls S-l'] },
    ],
    ['belong to a pretimed signal', ['DetectType1,1,1', 'Control Type,1,0'], {}],
  ])('may %s', (_, rows, expected) => {
    expect(importDetectors(...rows).result).toEqual({ remarks: [], ...expected });
  });

  test('cannot be assigned to a signal group that does not exist', () => {
    const text = JSON.stringify(importDetectors('DetectType1,1,1').district);
    const renamed = JSON.parse(text.replace('"calls":["S-l"]', '"calls":["S-ped"]'));
    expect(JSON.stringify(checkDistrict(renamed))).toContain('no vehicle group S-ped');
  });
});
