/**
 * Proves that a program which lights conflicting signals together is imported with a warning, and
 * never run.
 */
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { crossing, twoLights } from './read-fixture.ts';

const NIGHT = 'GGgrGGG';

describe('a program with a conflict', () => {
  test('is reported with its place and its links, and never run', async () => {
    const { west, warnings } = await crossing();
    expect(west.programs?.map(({ id }) => id)).toEqual(['day']);
    expect(warnings).toEqual([
      {
        place: `west program night phase 0 (${NIGHT})`,
        message:
          'lights foes of which neither yields: link 1 (ew2 → southward) with link 4 (in → southward), ' +
          'link 1 (ew2 → southward) with link 5 (in → we1), link 1 (ew2 → southward) with link 6 (in → we1); ' +
          'the program will not be run',
      },
    ]);
  });

  test('keeps its stages without the foes if it is the only one', async () => {
    const onlyNight = twoLights.replace(/<tlLogic id="west"[^>]*"day"[\s\S]*?<\/tlLogic>/, '');
    const { district, west, warnings } = await crossing(onlyNight);
    expect(checkDistrict(district)).toHaveProperty('district');
    expect(west.stages).toEqual([
      { id: 's1', green: ['E-s', 'W-sr'], permissive: ['S-r'] },
      { id: 's2', green: ['S-r', 'S-l'] },
      { id: 's3', green: ['E-l', 'E-s', 'S-r'] },
    ]);
    // It would never light E-l, and block that street.
    expect(west.programs).toEqual([]);
    expect(warnings.map(({ message }) => message)).toContain(
      'has stages without link 1 (ew2 → southward), so that no foes meet',
    );
  });

  test('is run with changes of its own if only its yellow conflicts', async () => {
    const text = twoLights.replace('rryysrr', 'rryysrG');
    const { west, warnings } = await crossing(text);
    expect(west.programs).toMatchObject([{ id: 'day' }]);
    expect(west.stages.map(({ id }) => id)).toEqual(['s1', 's2', 's3']);
    expect(warnings.some(({ place }) => place === 'west program day phase 6 (rryysrG)')).toBe(true);
  });

  test('a permissive green beside a foe that it need not yield to is a conflict', async () => {
    // Link 5 has priority over link 1, so its `g` stops for nobody.
    const { west, warnings } = await crossing(twoLights.replaceAll('GggrGGG', 'GGgrggg'));
    expect(west.stages.some(({ green }) => green.includes('E-l') && green.includes('W-s'))).toBe(
      false,
    );
    expect(warnings.map(({ place }) => place)).toContain('west program day phase 0 (GGgrggg)');
  });
});
