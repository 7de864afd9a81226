/**
 * Sets the distances along the arms of an intersection, so that no arm's signals overlap another's,
 * and arranges the junctions of an intersection that has several.
 */
import { streetOf } from '../../../protocol/district/queries.ts';
import { dot } from '../../../simulation/traffic/approaches.ts';
import type { Vector } from '../../model/geometry.ts';
import { ARROW_DEPTH, type Arm, CROSSING_DEPTH, HEAD_DEPTH } from './arm.ts';
import { distance, findBest, move, ORIGIN, reverse } from './curve.ts';
import { SAME_ARM_COSINE } from './junction-approaches.ts';

const CORNER_RADIUS = 0.9;
const MOUTH_MAX = 9;
const EAST: Vector = { x: 1, y: 0 };

/** Returns the arms of each junction. */
export const groupByJunction = (arms: readonly Arm[]): Arm[][] =>
  [...new Set(arms.map(({ junction }) => junction))].map((name) =>
    arms.filter(({ junction }) => junction === name),
  );

/** Measures the arms in place, and returns the distance from the centre to the farthest end. */
export const measureArms = (arms: readonly Arm[]): number => {
  const junctions = groupByJunction(arms);
  for (const siblings of junctions) {
    for (const arm of siblings) {
      const hasLanes = arm.lanes.length > 0;
      const clearances = siblings.map((other) => computeClearance(arm, other));
      arm.mouth = Math.min(MOUTH_MAX, Math.max(...clearances)) + CORNER_RADIUS;
      arm.stop =
        arm.mouth + (arm.crossings.length > 0 ? CROSSING_DEPTH : 0) + (hasLanes ? HEAD_DEPTH : 0);
      arm.end = arm.stop + (hasLanes ? ARROW_DEPTH : 0);
    }
  }
  arrangeJunctions(junctions);
  return Math.max(...arms.map(({ origin, out, end }) => distance(ORIGIN, move(origin, out, end))));
};

/** Returns the width of the half of an arm that faces another arm. */
const facingWidth = (arm: Arm, other: Arm): number =>
  dot(arm.side, other.out) > 0 ? arm.entryWidth : arm.exitWidth;

/** Returns the distance along an arm at which its kerb meets the kerb of another arm. */
export const computeClearance = (arm: Arm, other: Arm): number => {
  const cosine = dot(arm.out, other.out);
  if (Math.abs(cosine) > 0.95) return 0;
  const sine = Math.sqrt(1 - cosine ** 2);
  return Math.max(0, (facingWidth(other, arm) + facingWidth(arm, other) * cosine) / sine);
};

/**
 * Places each junction at the end of the arm that leads to it, or else east of the others. A
 * Synchro import ends the name of an approach with the junction from which it comes.
 */
const arrangeJunctions = (junctions: readonly Arm[][]): void => {
  const comesFrom = (arm: Arm, { junction }: Arm) =>
    arm.movements.some(({ from }) => streetOf(from ?? '').endsWith(`-${junction}`));
  const placed: Arm[] = [];
  for (const arms of junctions) {
    const pairs = placed.flatMap((host) => arms.map((arm) => ({ host, arm })));
    const best = findBest(pairs, ({ host, arm }) => {
      const isNamed = comesFrom(host, arm) || comesFrom(arm, host);
      const eastward = dot(host.out, EAST) + host.origin.x / 100;
      return 4 * (Number(isNamed) - dot(host.out, arm.out) - 3 * Number(host.isInner)) + eastward;
    });
    if (best) {
      const { host, arm } = best;
      const origin = move(host.origin, host.out, host.end + Math.max(arm.end, MOUTH_MAX / 2));
      for (const sibling of arms) sibling.origin = origin;
      host.isInner = true;
      arm.isInner = dot(reverse(host.out), arm.out) > SAME_ARM_COSINE;
      if (arm.isInner) {
        arm.end = Math.max(arm.end, MOUTH_MAX / 2);
        arm.exitWidth = host.entryWidth || arm.exitWidth;
        host.exitWidth = arm.entryWidth || host.exitWidth;
      }
    }
    placed.push(...arms);
  }
  const middle = junctions.reduce(
    (sum, [arm]) => move(sum, arm?.origin ?? ORIGIN, 1 / junctions.length),
    ORIGIN,
  );
  for (const arm of placed) arm.origin = move(arm.origin, middle, -1);
};
