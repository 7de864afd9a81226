/** The conflict and intergreen matrix, with the times that the controller's timing table contains. */
import { timingTableOf } from '../../../machines/signals/intersection-model/timing-table.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { hasPair, statedIntergreenS } from '../../../protocol/district/signal-rules.ts';

const RELATIONS = {
  conflict: ['', 'conflict'],
  yields: ['▽', 'row yields to column'],
  priority: ['◇', 'column yields to row'],
  apart: ['·', 'no listed conflict, but in no common stage'],
} as const;
type Relation = keyof typeof RELATIONS;

const findRelation = ({ conflicts, yields }: Intersection, a: string, b: string): Relation => {
  if (hasPair(yields, a, b)) return 'yields';
  if (hasPair(yields, b, a)) return 'priority';
  return hasPair(conflicts, a, b) || hasPair(conflicts, b, a) ? 'conflict' : 'apart';
};

interface Props {
  readonly intersection: Intersection;
  readonly highlight: string | undefined;
  readonly onSelectGroup: (group: string) => void;
}

export const IntergreenMatrix = ({ intersection, highlight, onSelectGroup }: Props) => {
  // An intersection without stages was reconstructed from an event log.
  if (intersection.stages.length === 0) {
    return <p class="faint">An event log does not contain conflicts or intergreen times.</p>;
  }
  const timings = [...timingTableOf(intersection).groups.values()];
  const isNarrow = timings.every(({ id }) => id.length <= 4);
  const relations = new Set<Relation>();
  const rows = timings.map(({ id: ending, intergreensMs }) => (
    <tr key={ending} class={ending === highlight ? 'chosen' : ''}>
      <th scope="row">
        <button
          type="button"
          class="plain"
          aria-pressed={ending === highlight}
          onClick={() => onSelectGroup(ending)}
        >
          {ending}
        </button>
      </th>
      {timings.map(({ id: starting }) => {
        const ms = intergreensMs.get(starting);
        if (ms === undefined) return <td key={starting} class={starting === ending ? 'own' : ''} />;
        const relation = findRelation(intersection, ending, starting);
        relations.add(relation);
        const [symbol, meaning] = RELATIONS[relation];
        const isStated = statedIntergreenS(intersection, ending, starting) !== undefined;
        return (
          <td
            key={starting}
            class={isStated ? `${relation} stated` : relation}
            title={`${ending} to ${starting}: ${ms / 1000} s, ${meaning}`}
          >
            {ms / 1000}
            {symbol}
          </td>
        );
      })}
    </tr>
  ));
  return (
    <>
      <div class="scrolled">
        <table class={isNarrow ? 'matrix' : 'matrix upright'}>
          <thead>
            <tr>
              <th class="corner">
                Starting →<br />
                Ending ↓
              </th>
              {timings.map(({ id }) => (
                <th key={id} scope="col">
                  <span>{id}</span>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>{rows}</tbody>
        </table>
      </div>
      <ul class="timing-legend" aria-label="Legend of the matrix">
        {Object.entries(RELATIONS).map(
          ([relation, [symbol, meaning]]) =>
            [...relations].some((used) => used === relation) && (
              <li key={relation}>
                <span class={`swatch ${relation}`}>{symbol}</span>
                {meaning}
              </li>
            ),
        )}
      </ul>
      <p class="faint">
        Seconds from the end of one green to the start of another. Bold times are stated in the
        district file; the others are amber, red clearance and red-amber added up. An empty cell
        means that the groups are compatible.
      </p>
    </>
  );
};
