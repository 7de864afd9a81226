/** A command to a controller, and the rules that every command has to obey. */
import type { PhaseMap } from '../controller/phase-map.ts';
import type { Numbers, Status } from '../controller/status.ts';

export const COMMAND_FIELDS = ['hold', 'omit', 'call', 'forceOff'] as const;
export type Command = Readonly<Record<(typeof COMMAND_FIELDS)[number], Numbers>>;

export const NO_COMMAND: Command = { hold: [], omit: [], call: [], forceOff: [] };

/** Returns the phases that have a pedestrian call or are on pedestrian recall. */
export const listPedestrianPhases = ({ phases }: PhaseMap, { pedCalls }: Status): Numbers =>
  phases
    .filter(({ number, hasPedestrianRecall }) => hasPedestrianRecall || pedCalls.includes(number))
    .map(({ number }) => number);

/**
 * Returns the part of a request that is safe in the reported status:
 *
 * - Only enabled phases are commanded, and only a green phase is held or forced off.
 * - A phase with a pedestrian call is not omitted.
 * - While a phase with a permissive turn is green, the phases that could follow it beside the
 *   oncoming phase are omitted. Its green then ends only at the barrier, together with the oncoming
 *   green. If such a follower has a pedestrian call, the controller's own sequence decides: neither
 *   phase is held or forced off.
 */
export const restrictCommand = (request: Command, map: PhaseMap, status: Status): Command => {
  const isGreen = (phase: number) => status.greens.includes(phase);
  const pedestrian = listPedestrianPhases(map, status);
  const traps = map.traps.filter(({ phase }) => isGreen(phase) || status.nexts.includes(phase));
  const followers = traps.flatMap((trap) => trap.followers);
  const uncommanded = traps
    .filter((trap) => trap.followers.some((phase) => pedestrian.includes(phase)))
    .flatMap(({ phase, oncoming }) => [phase, oncoming]);
  const select = (matches: (phase: number) => boolean) =>
    map.phases.map(({ number }) => number).filter(matches);
  const isCommanded = (field: 'hold' | 'forceOff', phase: number) =>
    request[field].includes(phase) && isGreen(phase) && !uncommanded.includes(phase);
  const hold = select((phase) => isCommanded('hold', phase));
  const ending = select((phase) => isCommanded('forceOff', phase) && !hold.includes(phase));
  const endsAlone = (phase: number) =>
    traps.some(
      (trap) => trap.phase === phase && isGreen(trap.oncoming) && !ending.includes(trap.oncoming),
    );
  const omit = select(
    (phase) =>
      (request.omit.includes(phase) || followers.includes(phase)) && !pedestrian.includes(phase),
  );
  return {
    hold,
    omit,
    call: select((phase) => request.call.includes(phase) && !followers.includes(phase)),
    forceOff: ending.filter((phase) => !endsAlone(phase)),
  };
};
