/** Controls for selecting a node and a machine. Lists all machines with their current states. */

import { PRINCIPAL_MACHINES } from '../../../actors/district/observability/principal-machines.ts';
import { type DistrictView, listNodesById } from '../../model/district-view.ts';
import { labelState } from '../../model/role-labels.ts';
import type { Choice } from '../../sources/page-address.ts';
import type { Chart } from './chart.ts';
import { formatStateValue } from './implementation-names.ts';

interface Props {
  readonly charts: readonly Chart[];
  readonly district: DistrictView;
  readonly node: string;
  readonly machine: string;
  readonly showsDetails: Choice<boolean>;
  readonly showsCoverage: Choice<boolean>;
  readonly onSelectMachine: (machine: string) => void;
  readonly onSelectNode: (node: string) => void;
}

export const MachinePicker = (props: Props) => {
  const { charts, district, node, machine, onSelectMachine, onSelectNode } = props;
  const { machines, intersection } = district.nodes.get(node) ?? {};
  return (
    <>
      <div class="chart-node">
        <label>
          Node{' '}
          <select value={node} onChange={({ currentTarget }) => onSelectNode(currentTarget.value)}>
            {listNodesById(district).map(({ node: id }) => (
              <option key={id} value={id}>
                {id}
              </option>
            ))}
          </select>
        </label>
        {intersection !== undefined && <span class="faint">at {intersection}</span>}
      </div>
      <div class="chart-node">
        <Switch
          name="details"
          title="Show all triggers, guards, actions and targetless transitions"
          checked={props.showsDetails}
        />
        <Switch
          name="coverage"
          title="Show which parts the generated tests cover, and how many tests cover them"
          checked={props.showsCoverage}
        />
      </div>
      <div class="chart-list" role="listbox" aria-label="Machine" onKeyDown={onListKeyDown}>
        {charts.map(({ name }) => (
          <button
            key={name}
            type="button"
            role="option"
            class={PRINCIPAL_MACHINES.includes(name) ? 'plain principal' : 'plain'}
            data-machine={name}
            aria-selected={name === machine}
            tabIndex={name === machine ? 0 : -1}
            onClick={() => onSelectMachine(name)}
          >
            <span>{name}</span>
            <span class="faint">{labelState(name, formatStateValue(machines?.[name])) || '–'}</span>
          </button>
        ))}
      </div>
    </>
  );
};

const Switch = ({
  name,
  title,
  checked,
}: {
  name: string;
  title: string;
  checked: Choice<boolean>;
}) => (
  <label title={title}>
    <input
      type="checkbox"
      checked={checked.value}
      onChange={({ currentTarget }) => {
        checked.value = currentTarget.checked;
      }}
    />{' '}
    {name}
  </label>
);

/** Selects the previous or next machine in the list when the up or down arrow key is pressed. */
const onListKeyDown = (event: KeyboardEvent): void => {
  const focused = event.target;
  if (!(focused instanceof HTMLElement)) return;
  const { key } = event;
  const next =
    key === 'ArrowDown'
      ? focused.nextElementSibling
      : key === 'ArrowUp'
        ? focused.previousElementSibling
        : undefined;
  if (!(next instanceof HTMLElement)) return;
  event.preventDefault();
  next.focus();
  next.click();
};
