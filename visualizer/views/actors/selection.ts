/**
 * Finds the selected actor again after a hot reload, or a restart of its program or the inspector.
 * Each of those gives it a new id, so it is recognised by its name and the names of its ancestors.
 */
import { type Actor, hasEnded, statusOf } from '../../model/actor-log.ts';
import { nameActor } from './actor-chart.ts';

type Actors = ReadonlyMap<string, Actor>;

export interface Selection {
  /** Undefined after the inspector was restarted. */
  readonly id: string | undefined;
  /** The root actor as it was at the time of the selection. */
  readonly root: Actor | undefined;
  /** The names of the root's descendants, down to the actor. */
  readonly names: readonly string[];
  /** The started actors that the user could have chosen. None of them is a successor. */
  readonly knownIds: ReadonlySet<string>;
}

/** XState's id of a machine that has none. */
const ANONYMOUS = '(machine)';

/** Returns an actor and its ancestors, the root first. */
const listLineage = (actors: Actors, id: string): Actor[] => {
  const lineage = new Set<Actor>();
  for (let one = actors.get(id); one && !lineage.has(one); one = actors.get(one.parentId ?? ''))
    lineage.add(one);
  return [...lineage].reverse();
};

export const createSelection = (actors: Actors, id: string): Selection => {
  const [root, ...descendants] = listLineage(actors, id);
  const started = [...actors.values()].filter((one) => statusOf(one) !== 'created');
  return {
    id,
    root,
    names: descendants.map((one) => nameActor(one.id, actors)),
    knownIds: new Set(started.map((one) => one.id)),
  };
};

/** True if a root actor has taken the place of another with the same name. */
const replaces = (next: Actor, previous: Actor): boolean => {
  const isSameProgram = next.program === previous.program;
  const { startSequence, endSequence = previous.firstSequence } = previous.state;
  if (!hasEnded(previous) && startSequence !== undefined) {
    // A hot reload does not stop an actor that a module has started.
    const isNamed = (next.name ?? ANONYMOUS) !== ANONYMOUS;
    return isSameProgram && isNamed && next.definition !== previous.definition;
  }
  if ((next.state.startSequence ?? -1) < endSequence) return false;
  // A program may run one machine many times. The user is then still reading this run's result.
  const hasResult = ['done', 'error'].includes(statusOf(previous));
  const isSameMachine =
    next.revision === previous.revision && next.definition === previous.definition;
  return !(isSameProgram && hasResult && isSameMachine);
};

const localIdOf = ({ id, program }: Actor): string => id.slice(program.length);

/** Returns the id of the actor that has replaced the selected one, or of its nearest ancestor. */
export const findSuccessor = (
  actors: Actors,
  { id, root, names, knownIds }: Selection,
): string | undefined => {
  if (!root) return undefined;
  const previous = id === undefined ? undefined : actors.get(root.id);
  const score = (one: Actor) =>
    4 * Number(statusOf(one) === 'active') +
    2 * Number(one.definition === root.definition) +
    Number(localIdOf(one) === localIdOf(root));
  const listChildren = (parent: Actor | undefined) =>
    [...actors.values()].filter(
      (one) => one.parentId === parent?.id && statusOf(one) !== 'created',
    );
  let found = listChildren(undefined)
    .filter((one) => one.name === root.name && one !== previous && !knownIds.has(one.id))
    .filter((one) => !previous || replaces(one, previous))
    .sort((a, b) => score(a) - score(b))
    .at(-1);
  for (const name of names) {
    const child =
      found && listChildren(found).findLast((one) => nameActor(one.id, actors) === name);
    if (!child) break;
    found = child;
  }
  return found?.id;
};
