/** Generates a street of signals with stages, as the input of the timing search. */
import type {
  LaneGroup,
  Phase,
  SignalInput,
} from '../../../../machines/signals/timing-search/model/search-input.ts';
import { createRandom } from '../../../../simulation/district/random.ts';

export const createStage = (number: number, startS: number, splitS: number): Phase => ({
  number,
  barrier: 1,
  ring: 1,
  position: number,
  startS,
  splitS,
  minGreenS: 8,
  amberS: 4,
  redClearanceS: 1,
  walkS: 0,
  flashingDontWalkS: 0,
});

export const createThrough = (id: string, flowVph: number, stage: number): LaneGroup => ({
  id,
  turn: 'through',
  flowVph,
  saturationVph: 3600,
  lanes: 2,
  effectiveLanes: 2,
  protectedBy: [stage],
  permittedBy: [],
  fastVph: stage === 1 ? flowVph : 0,
});

export const createLeft = (flowVph: number, opposing: string): LaneGroup => ({
  ...createThrough(`across ${opposing}`, flowVph, 1),
  turn: 'left',
  saturationVph: 1700,
  lanes: 1,
  effectiveLanes: 1,
  protectedBy: [],
  permittedBy: [1],
  fastVph: 0,
  leftTurn: { share: 1, protectedBy: [], opposing: [opposing] },
});

/** The main street has stage 1, in which its left turns yield, and the side streets have stage 2. */
export const generateStreet = (
  seed: number,
  mayChange: SignalInput['mayChange'],
): SignalInput[] => {
  const random = createRandom(seed, 'street');
  const draw = (min: number, max: number) => min + Math.floor(random.next() * (max - min + 1));
  const [count, cycleS] = [draw(2, 4), 10 * draw(7, 12)];
  const flowsVph = { east: draw(300, 1100), west: draw(300, 1100) };
  const travelsS = Array.from({ length: count }, () => draw(12, 45));
  return travelsS.map((_, k): SignalInput => {
    const mainS = Math.round((cycleS * draw(50, 70)) / 100);
    const createApproach = (id: 'east' | 'west', opposing: string, from: number) => {
      const travelS = travelsS[Math.min(k, from)] ?? 0;
      return {
        groups: [createThrough(id, flowsVph[id], 1), createLeft(draw(10, 70), opposing)],
        link: {
          from: `${from}`,
          travelS,
          lengthM: 18 * travelS,
          sources: [{ group: id, share: 1 }],
        },
      };
    };
    return {
      id: `${k}`,
      control: seed % 2 ? 'fixed' : 'coordinated',
      timing: {
        cycleS,
        offsetS: draw(0, cycleS - 1),
        phases: [createStage(1, 0, mainS), createStage(2, mainS, cycleS - mainS)],
      },
      referencePhases: [1],
      approaches: [
        createApproach('east', 'west', k - 1),
        createApproach('west', 'east', k + 1),
        { groups: [createThrough('side', draw(100, 600), 2)] },
      ],
      hasCounts: true,
      mayChange,
    };
  });
};
