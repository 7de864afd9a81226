/**
 * Finds an actor again after its program was restarted. The inspector numbers every connection as a
 * new program, so the actor is recognised by its name and the names of its ancestors.
 */
import type { ActorHistory } from '../../model/actor-log.ts';
import { nameActor } from './actor-chart.ts';

export interface Selection {
  readonly id: string;
  /** The programs that the user could choose from. None of them counts as a restart. */
  readonly programs: ReadonlySet<string>;
}

/** Returns the id of the same actor in a program that began after the selected one had ended. */
export const findRestartedActor = (
  { actors, steps }: ActorHistory,
  { id, programs }: Selection,
): string | undefined => {
  const byId = new Map(actors.map((actor) => [actor.id, actor]));
  const end = steps.find(({ delivery, program }) => !delivery && program === byId.get(id)?.program);
  if (!end) return undefined;
  const listNames = (actorId: string | undefined): string[] => {
    const ids = new Set<string>();
    for (
      let one = byId.get(actorId ?? '');
      one && !ids.has(one.id);
      one = byId.get(one.parentId ?? '')
    )
      ids.add(one.id);
    return [...ids].map((one) => nameActor(one, byId));
  };
  const names = JSON.stringify(listNames(id));
  return actors.find(
    (actor) =>
      !programs.has(actor.program) &&
      actor.firstSequence > end.sequence &&
      JSON.stringify(listNames(actor.id)) === names,
  )?.id;
};
