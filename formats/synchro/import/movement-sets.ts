/**
 * Decides which movements share a signal group. Turns on the circular green share the group of the
 * through movement. An arrow has its own group, even if it has the same phase as the through
 * movement. So does a permitted left turn that could be caught in a yellow trap, because the rule
 * against traps applies to signal groups.
 */
import type { Controller } from '../utdf/controller.ts';
import { findGreenConflicts } from '../utdf/green-conflicts.ts';
import { isLeftTurn, isOncoming, type Movement } from '../utdf/movements.ts';
import { canOverlap, listRunningPhases } from '../utdf/phases.ts';
import type { GroupPhases } from './timeline.ts';

export interface MovementSet extends GroupPhases {
  readonly movements: readonly Movement[];
}

const allPhasesOf = ({ protectedBy, permittedBy }: GroupPhases): number[] =>
  [...new Set([...protectedBy, ...permittedBy])].sort((a, b) => a - b);

export const groupMovements = (controller: Controller): MovementSet[] => {
  const { movements, phases } = controller;
  const yielding = new Set(findGreenConflicts(controller).flatMap((one) => one.yielding));
  const protectedPhasesOf = (movement: Movement) =>
    yielding.has(movement) ? [] : movement.protectedBy;
  const findOncoming = (turn: Movement) =>
    movements.filter(
      (other) =>
        isOncoming(turn, other) && canOverlap(phases, allPhasesOf(turn), allPhasesOf(other)),
    );
  const combinations = listRunningPhases(phases).map((some) => some.map(({ number }) => number));
  const isServed = (movement: Movement, running: readonly number[]) =>
    allPhasesOf(movement).some((number) => running.includes(number));
  const canBeTrapped = (turn: Movement) =>
    findOncoming(turn).some((other) =>
      combinations.some((running) => isServed(other, running) && !isServed(turn, running)),
    );
  const indicationOf = (movement: Movement): string => {
    const own = protectedPhasesOf(movement);
    if (own.length === 0) return canBeTrapped(movement) ? 'permissive' : 'circular';
    const isOverlapArrow = movement.turn === 'r' && own.length < allPhasesOf(movement).length;
    const side = isLeftTurn(movement) ? 'left' : 'right';
    return isLeftTurn(movement) || isOverlapArrow ? `${side} arrow ${own.toSorted()}` : 'circular';
  };
  const sets = Map.groupBy(
    movements,
    (movement) =>
      `${movement.node} ${movement.heading} ${allPhasesOf(movement)} ${indicationOf(movement)}`,
  );
  return [...sets.values()].map((members) => {
    const own = [...new Set(members.flatMap(protectedPhasesOf))];
    const others = [...new Set(members.flatMap(allPhasesOf))].filter((one) => !own.includes(one));
    // Without a protected phase, the group shows a circular green, on which turns yield by law.
    const isCircular = own.length === 0 && members.some((one) => findOncoming(one).length === 0);
    return isCircular
      ? { movements: members, protectedBy: others, permittedBy: [] }
      : { movements: members, protectedBy: own, permittedBy: others };
  });
};
