/** Lists the descriptions of the active states, or of a selected one, with their transitions. */

import { useEffect, useState } from 'preact/hooks';
import { makeFocusable } from '../../elements/scroll-area.tsx';
import { labelState } from '../../model/role-labels.ts';
import { type Chart, type ChartState, flattenStates, formatPath } from './chart.ts';
import { formatNamedTrigger } from './transition-label.ts';

interface Props {
  readonly chart: Chart;
  readonly active: ReadonlySet<string>;
  /** The selected state, or undefined to follow the active states. */
  readonly selectedPath: string | undefined;
  readonly onSelect: (path: string | undefined) => void;
}

/** On a low screen, the chart needs the space until the user asks for a description. */
const hasRoom = innerHeight >= 940;

export const Descriptions = ({ chart, active, selectedPath, onSelect }: Props) => {
  const [isOpen, setOpen] = useState(hasRoom);
  useEffect(() => {
    if (selectedPath !== undefined) setOpen(true);
  }, [selectedPath]);
  const states = flattenStates(chart.root);
  const selected = states.find(({ path }) => path === selectedPath);
  // Children come first, because their transitions take precedence.
  const listActive = (state: ChartState): ChartState[] => [
    ...state.states.filter(({ path }) => active.has(path)).flatMap(listActive),
    state,
  ];
  return (
    <details
      class="chart-descriptions"
      open={isOpen}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
    >
      <summary>Descriptions</summary>
      <select
        aria-label="Described state"
        value={selected ? states.indexOf(selected) : -1}
        onChange={({ currentTarget }) => onSelect(states[Number(currentTarget.value)]?.path)}
      >
        <option value={-1}>Active states</option>
        {states.map(({ path, name }, index) => (
          <option key={path} value={index}>
            {labelWithId(chart, path) || name}
          </option>
        ))}
      </select>
      <section key={`${chart.name} ${selectedPath}`} aria-label="Descriptions" ref={makeFocusable}>
        {(selected ? [selected] : listActive(chart.root)).map((state) => (
          <StateDescription key={state.path} chart={chart} state={state} />
        ))}
      </section>
    </details>
  );
};

/** Adds the id under which the source and the journal have the state, if that differs. */
const labelWithId = ({ name }: Chart, path: string): string => {
  const id = formatPath(path);
  const label = labelState(name, id);
  return label === id ? id : `${label} (${id})`;
};

const StateDescription = ({ chart, state }: { chart: Chart; state: ChartState }) => (
  <>
    <p>
      <strong>{labelWithId(chart, state.path) || state.name}</strong> {state.description}
    </p>
    <dl>
      {chart.transitions
        .filter(({ from }) => from === state.path)
        .map((transition, index) => {
          const { guard, guardExpression, to, description } = transition;
          return (
            <div key={index}>
              <dt>
                {formatNamedTrigger(transition)}
                {guard && (
                  <span class="faint">
                    {` [${guardExpression ? `${guard} = ${guardExpression}` : guard}]`}
                  </span>
                )}
                {to && ` → ${labelState(chart.name, formatPath(to))}`}
              </dt>
              <dd>{description}</dd>
            </div>
          );
        })}
    </dl>
  </>
);
