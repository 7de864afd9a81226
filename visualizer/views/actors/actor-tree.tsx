/** The tree of the invoked and spawned actors of each program, with their states. */
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type Actor, statusOf } from '../../model/actor-log.ts';
import { readValue, summarise } from '../../model/value-comparison.ts';
import { formatStateValue } from '../statecharts/implementation-names.ts';
import { nameActor } from './actor-chart.ts';
import { labelStatus } from './actor-text.ts';
import type { ActorsModel } from './actors-model.ts';
import { readReplication } from './replication-details.ts';

/** A machine that polls leaves an ended actor behind each time, and those would bury the others. */
const ENDED_SIBLINGS_SHOWN = 5;
/** The children of one member would bury the other members. */
const REPLICATED_CHILDREN_SHOWN = 5;
const STATE_CHARS_MAX = 80;

export const ActorTree = ({ model }: { model: ActorsModel }) => {
  const actors = model.actors.value;
  const childrenById = Map.groupBy([...actors.values()], ({ parentId = '' }) =>
    actors.has(parentId) ? parentId : '',
  );
  const tree = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    if (tree.current) revealSelectedRow(tree.current);
  }, [model.selected.value?.id]);
  return (
    <nav class="actor-tree" aria-label="Actors" ref={tree}>
      <Siblings model={model} parentId="" childrenById={childrenById} />
    </nav>
  );
};

/** Scrolls only the tree. On a phone, `scrollIntoView` would also move the page. */
const revealSelectedRow = (tree: HTMLElement): void => {
  const row = tree.querySelector('[aria-current=true]')?.getBoundingClientRect();
  const { top, bottom } = tree.getBoundingClientRect();
  if (row && (row.bottom <= top || row.top >= bottom)) tree.scrollTop += row.top - top;
};

interface SiblingsProps {
  readonly model: ActorsModel;
  readonly parentId: string;
  readonly childrenById: ReadonlyMap<string, readonly Actor[]>;
}

const Siblings = ({ model, parentId, childrenById }: SiblingsProps) => {
  const [showsAll, setShowsAll] = useState(false);
  const siblings = childrenById.get(parentId) ?? [];
  const selectedId = model.selected.value?.id;
  const listEarlier = (isIncluded: (status: string) => boolean) =>
    siblings
      .filter((actor) => isIncluded(statusOf(actor)) && actor.id !== selectedId)
      .slice(0, -ENDED_SIBLINGS_SHOWN);
  const parent = model.actors.value.get(parentId);
  const childCount =
    parent && statusOf(parent) === 'active' ? readReplication(parent).childCount : 0;
  const quiet = (childCount > 2 * REPLICATED_CHILDREN_SHOWN ? siblings : [])
    .filter((actor) => statusOf(actor) === 'active' && actor.id !== selectedId)
    .sort((a, b) => (a.state.lastEvent?.atMs ?? 0) - (b.state.lastEvent?.atMs ?? 0))
    .slice(0, -REPLICATED_CHILDREN_SHOWN);
  const earlier = new Set([
    ...quiet,
    ...listEarlier((status) => status === 'error'),
    ...listEarlier((status) => !['error', 'active', 'unknown'].includes(status)),
  ]);
  const unlistedCount =
    childCount - siblings.filter((actor) => statusOf(actor) !== 'stopped').length;
  const namesakes = Map.groupBy(siblings, ({ id }) => nameActor(id, model.actors.value));
  const sharesName = ({ id }: Actor) =>
    namesakes.get(nameActor(id, model.actors.value))?.length !== 1;
  return (
    <ul>
      {unlistedCount > 0 && <li class="faint">{unlistedCount} more without recent change</li>}
      {earlier.size > 0 && (
        <li>
          <button
            type="button"
            class="plain faint"
            aria-expanded={showsAll}
            onClick={() => setShowsAll(!showsAll)}
          >
            {showsAll ? 'Hide' : 'Show'} {earlier.size} that{' '}
            {quiet.length > 0 ? 'changed' : 'ended'} earlier
          </button>
        </li>
      )}
      {siblings
        .filter((actor) => showsAll || !earlier.has(actor))
        .map((actor) => (
          <li key={actor.id}>
            <button
              type="button"
              class="plain"
              data-status={statusOf(actor)}
              aria-current={actor.id === selectedId}
              onClick={() => model.select(actor.id)}
            >
              <span class="actor-name">{nameActor(actor.id, model.actors.value)}</span>{' '}
              {parentId === '' && <span class="faint">{actor.program} </span>}
              <Role actor={actor} />
              <StateSummary actor={actor} />
              {model.silentSinceMsOf(actor) !== undefined && <span class="warn"> out of date</span>}
              {parentId !== '' && sharesName(actor) && (
                <InputSummary json={actor.state.data['input']} />
              )}
            </button>
            {childrenById.has(actor.id) && (
              <Siblings model={model} parentId={actor.id} childrenById={childrenById} />
            )}
          </li>
        ))}
    </ul>
  );
};

const Role = ({ actor }: { actor: Actor }) => {
  const { member, isLeader } = readReplication(actor);
  if (member === undefined) return null;
  const role = isLeader && statusOf(actor) === 'active' ? ' (leader)' : '';
  return <span>{`${member}${role} `}</span>;
};

/** Tells apart the runs of one `invoke`, which have the same name. */
const InputSummary = ({ json }: { json: string | undefined }) => {
  const text = useMemo(() => json && summarise(readValue(JSON.parse(json))), [json]);
  return text ? <span class="faint actor-input"> {text.slice(0, STATE_CHARS_MAX)}</span> : null;
};

/** A state is set as code, because its name may be that of a status, such as `stopped`. */
const StateSummary = ({ actor }: { actor: Actor }) => {
  const state = statusOf(actor) === 'active' ? formatStateValue(actor.state.value) : '';
  if (state === '') return <span class="actor-state">{labelStatus(actor)}</span>;
  const isLong = state.length > STATE_CHARS_MAX;
  return <code class="actor-state">{isLong ? `${state.slice(0, STATE_CHARS_MAX)}…` : state}</code>;
};
