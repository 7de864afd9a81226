/** Tests how phases with conflicting greens are made safe. */
import { expect, test } from 'vitest';
import type { Light } from '../../../formats/sumo/import/lights.ts';
import { selectSafePhases } from '../../../formats/sumo/import/phases.ts';

/**
 * Builds a traffic light with one link per direction. Each pair of links conflicts, and its first
 * link yields.
 */
const light = (directions: string, pairs: readonly string[], states: readonly string[]): Light => ({
  id: 'here',
  position: [0, 0],
  farSide: 'l',
  signals: [...directions].map((direction, link) => ({
    link,
    kind: 'vehicle',
    junctions: ['here'],
    movements: [
      {
        from: `in${link}`,
        fromLane: 0,
        to: `out${link}`,
        toLane: 0,
        signal: { light: 'here', link },
        direction,
        hasPriority: true,
      },
    ],
  })),
  programs: [
    {
      light: 'here',
      id: '0',
      type: 'static',
      offsetS: 0,
      phases: states.map((state) => ({ durationS: 10, state })),
    },
  ],
  relation: (a, b) => ({
    isFoe: pairs.includes(`${a} ${b}`) || pairs.includes(`${b} ${a}`),
    isMerge: false,
    isRegulated: true,
    isOncoming: false,
    mustYield: pairs.includes(`${a} ${b}`),
    isSettled: a !== b || pairs.includes(`${a} ${a}`),
  }),
});

const letterOf = (isPermissive: boolean | undefined): string => {
  if (isPermissive === undefined) return 'r';
  return isPermissive ? 'g' : 'G';
};

/**
 * Returns the corrected state of each phase: `G` is protected, `g` is permissive and `r` is red.
 */
const shown = (trafficLight: Light) =>
  selectSafePhases(trafficLight).phases.map(({ lit }) =>
    trafficLight.signals.map(({ link }) => letterOf(lit.get(link))).join(''),
  );

test('a right turn that is always green becomes permissive in every stage, and no stage is lost', () => {
  // Link 0 is a right turn that merges with the through movement of link 1.
  expect(shown(light('rss', ['0 1'], ['GGr', 'GrG']))).toEqual(['gGr', 'grG']);
});

test('a link that controls both a turn and the crossing that it conflicts with is permissive', () => {
  expect(shown(light('rs', ['0 0'], ['GG', 'rG']))).toEqual(['gG', 'rG']);
});

test('otherwise, the link with the most conflicts is removed from the stage', () => {
  const trafficLight = light('lsss', ['0 1', '0 2'], ['GGGr', 'GrrG']);
  expect(shown(trafficLight)).toEqual(['rGGr', 'GrrG']);
  expect(selectSafePhases(trafficLight)).toMatchObject({ isWhole: true });
  expect(selectSafePhases(light('lsss', ['0 1', '0 2'], ['GGGr']))).toMatchObject({
    isWhole: false,
  });
});
