/**
 * Finds the selected actor again after a reload of the page, a hot reload, or a restart of its
 * program or the inspector. While its process runs, its key identifies it. Its successor has a new
 * key, and is recognised by its name and the names of its ancestors.
 */
import { type Actor, hasEnded, statusOf } from '../../model/actor-log.ts';
import { nameActor } from './actor-chart.ts';

type Actors = ReadonlyMap<string, Actor>;

/** The part of a selection that the page's address holds. */
export interface SelectedPath {
  readonly process: string;
  /** The ids within the process, from the root down. They end early while a child is awaited. */
  readonly localIds: readonly string[];
  /** The names from the root down to the actor that the user wants. */
  readonly names: readonly string[];
}

export interface Selection extends SelectedPath {
  /** The root actor as it was when it was found. Absent after a reload, until then. */
  readonly root?: Actor;
  /** The keys of the started actors that the user could have chosen. None of them is a successor. */
  readonly knownKeys?: ReadonlySet<string>;
  /** The earlier selection, if its process may still connect to a restarted inspector. */
  readonly awaited?: SelectedPath | undefined;
}

/** XState's id of a machine that has none. */
const ANONYMOUS = '(machine)';

const localIdOf = ({ id, program }: Actor): string => id.slice(program.length + 1);

/** Unlike the id, the key stays the same when the inspector restarts. */
const keyOf = (actor: Actor): string => `${actor.process}/${localIdOf(actor)}`;

/** The address separates names with slashes. */
const escapeName = (actors: Actors, { id }: Actor): string =>
  nameActor(id, actors).replaceAll('/', '%2F');

/** Returns an actor and its ancestors, the root first. */
const listLineage = (actors: Actors, id: string): Actor[] => {
  const lineage = new Set<Actor>();
  for (let one = actors.get(id); one && !lineage.has(one); one = actors.get(one.parentId ?? ''))
    lineage.add(one);
  return [...lineage].reverse();
};

const listStarted = (actors: Actors): Actor[] =>
  [...actors.values()].filter((one) => statusOf(one) !== 'created');

/** Returns undefined if there is no such actor. */
export const createSelection = (actors: Actors, id: string): Selection | undefined => {
  const lineage = listLineage(actors, id);
  const [root] = lineage;
  if (!root) return undefined;
  return {
    process: root.process,
    localIds: lineage.map(localIdOf),
    names: lineage.map((one) => escapeName(actors, one)),
    root,
    knownKeys: new Set(listStarted(actors).map(keyOf)),
  };
};

/** Returns those actors of a path that exist, the root first. */
const findLineage = (actors: Actors, { process, localIds }: SelectedPath): Actor[] => {
  const own = [...actors.values()].filter((one) => one.process === process);
  return localIds.flatMap((id) => own.findLast((one) => localIdOf(one) === id) ?? []);
};

/** Returns the selected actor, or its nearest ancestor that exists. */
export const findSelected = (actors: Actors, path: SelectedPath): Actor | undefined =>
  findLineage(actors, path).at(-1);

/** True if the actor that the user wants exists, and not only an ancestor. */
export const isComplete = (actors: Actors, path: SelectedPath): boolean =>
  findLineage(actors, path).length >= path.names.length;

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

/** Returns the root actor that has replaced the selected one. That is `previous`, if it exists. */
const findSuccessor = (
  actors: Actors,
  { root, localIds, names, knownKeys }: Selection,
  previous: Actor | undefined,
): Actor | undefined => {
  const score = (one: Actor) =>
    4 * Number(statusOf(one) === 'active') +
    2 * Number(one.definition === root?.definition) +
    Number(localIdOf(one) === localIds[0]);
  return listStarted(actors)
    .filter((one) => one.parentId === undefined && escapeName(actors, one) === names[0])
    .filter((one) => one !== previous && !knownKeys?.has(keyOf(one)))
    .filter((one) => !previous || replaces(one, previous))
    .sort((a, b) => score(a) - score(b))
    .at(-1);
};

/** Returns the descendant of an actor that has the wanted names, or the nearest one so far. */
const descend = (actors: Actors, start: Actor, names: readonly string[]): Actor => {
  let found = start;
  for (const name of names.slice(listLineage(actors, start.id).length)) {
    const child = listStarted(actors).findLast(
      (one) => one.parentId === found.id && escapeName(actors, one) === name,
    );
    if (!child) break;
    found = child;
  }
  return found;
};

/**
 * Returns the selection after the actors have changed. It keeps the wanted names, so a child that
 * starts after its root is selected when it appears.
 */
export const followSelection = (actors: Actors, selection: Selection): Selection => {
  const { awaited, process, localIds, names } = selection;
  if (awaited && findSelected(actors, awaited)) return followSelection(actors, awaited);
  const lineage = findLineage(actors, selection);
  const [previous] = lineage;
  // After a reload, an ended actor may be one that the user has chosen beside its successor.
  const isRestored = previous !== undefined && selection.knownKeys === undefined;
  const successor = isRestored ? undefined : findSuccessor(actors, selection, previous);
  const start = successor ?? lineage.at(-1);
  if (!start) return selection;
  const found = descend(actors, start, names);
  if (!isRestored && found === lineage.at(-1)) return selection;
  return {
    ...selection,
    ...createSelection(actors, found.id),
    names,
    awaited: awaited ?? (previous ? undefined : { process, localIds, names }),
  };
};
