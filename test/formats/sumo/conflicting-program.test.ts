/**
 * A signal program with conflicting greens is reported with a warning on import, and is never run.
 */
import { describe, expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { importTwoLights, twoLights } from './read-fixture.ts';

const NIGHT = 'GGgrGGG';

const withoutProgram = (id: string) =>
  twoLights.replace(new RegExp(`<tlLogic id="west"[^>]*"${id}"[\\s\\S]*?</tlLogic>`), '');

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

  test('is run if it is the only program, with a permissive green for the turn that must yield', async () => {
    const { district, west, warnings } = await importTwoLights(withoutProgram('day'));
    expect(checkDistrict(district)).toHaveProperty('district');
    expect(west.stages).toEqual([
      { id: 's1', green: ['E-s', 'W-sr'], permissive: ['E-l', 'S-r'] },
      { id: 's2', green: ['S-r', 'S-l'] },
    ]);
    expect(west.programs).toMatchObject([{ id: 'night' }]);
    expect(warnings.map(({ message }) => message)).toContain(
      'makes link 1 (ew2 → southward) permissive to avoid conflicting greens',
    );
  });

  test('provides only the stages, without the conflicting links, if a turn crosses the main street', async () => {
    const text = withoutProgram('day').replace(NIGHT, 'GggGGGG').replace('"rrGGrrr"', '"rrGrrrr"');
    const { district, west, warnings } = await importTwoLights(text);
    expect(checkDistrict(district)).toHaveProperty('district');
    expect(west.stages.map(({ green }) => green.includes('S-l'))).toEqual([false, false, true]);
    // The repaired program would never give green to `S-l`, which would block that approach.
    expect(west.programs).toEqual([]);
    expect(warnings.map(({ message }) => message)).toContain(
      'omits link 3 (south → westward) from some stages to avoid conflicting greens',
    );
  });

  test('is run with generated transitions if only a yellow phase has the conflict', async () => {
    const text = withoutProgram('night').replace('rryysrr', 'rryysrG');
    const { west, warnings } = await importTwoLights(text);
    expect(west.programs).toMatchObject([{ id: 'day' }]);
    expect(west.stages.map(({ id }) => id)).toEqual(['s1', 's2', 's3']);
    expect(warnings.some(({ place }) => place === 'west program day phase 6 (rryysrG)')).toBe(true);
  });

  test('includes a permissive green that is not required to yield to a green foe', async () => {
    // Link 5 has priority over link 1, so it does not yield even in state `g`.
    const { west, warnings } = await importTwoLights(
      withoutProgram('night').replaceAll('GggrGGG', 'GGgrggg'),
    );
    expect(
      west.stages.some(
        (stage) => stage.green.includes('E-l') && greenGroupsOf(stage).includes('W-s'),
      ),
    ).toBe(false);
    expect(warnings.map(({ place }) => place)).toContain('west program day phase 0 (GGgrggg)');
  });
});
