/**
 * Generates random timetables for random intersections. The signal groups of a stage can start and
 * end their greens at different times.
 */
import {
  changeMs,
  findContinuingGroups,
  minGreenMs,
} from '../../machines/signals/intersection-model/stage-sequence.ts';
import { checkCycleGreens } from '../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { anyIntersection, type Random } from './any-intersection.ts';

type Row = CycleGreens['greens'][string][number];

const seconds = (value: number): number => Math.round(value * 1000) / 1000;

/** Generates an intersection under fixed-time control with a valid timetable. */
export const withCycleGreens = (random: Random): Intersection => {
  for (;;) {
    const intersection = anyIntersection(random);
    const { stages } = intersection;
    const hasEmptyStage = stages.some((stage) => greenGroupsOf(stage).length === 0);
    const timetable = hasEmptyStage ? undefined : anyCycleGreens(random, intersection);
    if (!timetable || checkCycleGreens(intersection, timetable).length > 0) continue;
    const steps = stages.map(({ id }) => ({ stage: id, greenS: 10 }));
    const offsetS = Math.floor(random() * 100);
    const programs = [{ id: 'p', offsetS, steps, timetable }];
    return { ...intersection, control: 'fixed', programs };
  }
};

const anyCycleGreens = (random: Random, intersection: Intersection): CycleGreens => {
  const { stages, groups } = intersection;
  const greens: Record<string, Row[]> = {};
  const at = (k: number) => stages[(k + stages.length) % stages.length] as Stage;
  const staysGreen = (k: number, id: string) =>
    findContinuingGroups(intersection, { from: at(k), to: at(k + 1) }).has(id);
  let startS = 0;
  stages.forEach((stage, k) => {
    const greenS = minGreenMs(intersection, stage) / 1000 + random() * 30;
    const pauseS = random() < 0.3 ? random() * 8 : 0;
    const changeS = changeMs(intersection, stage, at(k + 1)) / 1000 + pauseS;
    for (const id of greenGroupsOf(stage)) {
      const group = groups.find((one) => one.id === id);
      const spareS = greenS - (group?.minGreenS ?? 0);
      // Some signal groups start their green later than the stage, or end it earlier.
      const lateS = staysGreen(k - 1, id) || random() < 0.5 ? 0 : (random() * spareS) / 2;
      const earlyS = staysGreen(k, id) || random() < 0.5 ? 0 : (random() * spareS) / 2;
      const endS = staysGreen(k, id) ? startS + greenS + changeS : startS + greenS - earlyS;
      greens[id] = [
        ...(greens[id] ?? []),
        {
          fromS: seconds(startS + lateS),
          untilS: seconds(endS),
          ...(stage.permissive?.includes(id) && { permissive: true }),
        },
      ];
    }
    startS += greenS + changeS;
  });
  return { cycleS: seconds(startS), greens };
};
