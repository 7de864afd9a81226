/**
 * A signal program with conflicting greens is reported with a warning on import, and is never run.
 */
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { importTwoLights, twoLights } from './read-fixture.ts';

const NIGHT = 'GGgrGGG';

describe('a program with a conflict', () => {
  test('is reported with its location and links, and is not imported', async () => {
    const { west, warnings } = await importTwoLights();
    expect(west.programs?.map(({ id }) => id)).toEqual(['day']);
    expect(warnings).toEqual([
      {
        place: `west program night phase 0 (${NIGHT})`,
        message:
          'gives green to conflicting links, neither of which yields: ' +
          'link 1 (ew2 → southward) with link 4 (in → southward), ' +
          'link 1 (ew2 → southward) with link 5 (in → we1), link 1 (ew2 → southward) with link 6 (in → we1); ' +
          'the program will not be run',
      },
    ]);
  });

  test('provides the stages, without the conflicting links, if it is the only program', async () => {
    const onlyNight = twoLights.replace(/<tlLogic id="west"[^>]*"day"[\s\S]*?<\/tlLogic>/, '');
    const { district, west, warnings } = await importTwoLights(onlyNight);
    expect(checkDistrict(district)).toHaveProperty('district');
    expect(west.stages).toEqual([
      { id: 's1', green: ['E-s', 'W-sr'], permissive: ['S-r'] },
      { id: 's2', green: ['S-r', 'S-l'] },
      { id: 's3', green: ['E-l', 'E-s', 'S-r'] },
    ]);
    // The repaired program would never give green to the left turn `E-l`, which would block that
    // approach.
    expect(west.programs).toEqual([]);
    expect(warnings.map(({ message }) => message)).toContain(
      'omits link 1 (ew2 → southward) from some stages to avoid conflicting greens',
    );
  });

  test('is run with generated transitions if only a yellow phase has the conflict', async () => {
    const text = twoLights.replace('rryysrr', 'rryysrG');
    const { west, warnings } = await importTwoLights(text);
    expect(west.programs).toMatchObject([{ id: 'day' }]);
    expect(west.stages.map(({ id }) => id)).toEqual(['s1', 's2', 's3']);
    expect(warnings.some(({ place }) => place === 'west program day phase 6 (rryysrG)')).toBe(true);
  });

  test('includes a permissive green that is not required to yield to a green foe', async () => {
    // Link 5 has priority over link 1, so it does not yield even in state `g`.
    const { west, warnings } = await importTwoLights(twoLights.replaceAll('GggrGGG', 'GGgrggg'));
    expect(west.stages.some(({ green }) => green.includes('E-l') && green.includes('W-s'))).toBe(
      false,
    );
    expect(warnings.map(({ place }) => place)).toContain('west program day phase 0 (GGgrggg)');
  });
});
