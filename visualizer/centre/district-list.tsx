/**
 * Lists all districts, most severe status first. Each row shows the district's status, the age of
 * its last report and its active plan.
 */
import {
  type Condition,
  describeDeliveryProblems,
  describeProblems,
} from '../../gateways/city/centre/condition.ts';
import type { CityModel, ShownDistrict } from './city-model.ts';
import { formatAge } from './city-text.ts';

/** The symbol and label of each district status, so that colour is not the only indicator. */
export const CONDITION_LABELS: Record<Condition, readonly [symbol: string, label: string]> = {
  urgent: ['✕', 'urgent'],
  trouble: ['!', 'warning'],
  silent: ['…', 'unresponsive'],
  well: ['✓', 'normal'],
};

export const DistrictList = ({ model }: { model: CityModel }) => (
  <div class="scrolled district-list">
    <table>
      <caption class="unseen">Districts, worst condition first</caption>
      <thead>
        <tr>
          <th scope="col">District</th>
          <th scope="col">Status</th>
          <th scope="col" class="number">
            Age
          </th>
          <th scope="col">Plan</th>
        </tr>
      </thead>
      <tbody>
        {model.shown.value.map((district) => (
          <Row key={district.name} model={model} district={district} />
        ))}
      </tbody>
    </table>
    {model.shown.value.length === 0 && (
      <p class="empty">No districts yet. Start a gateway for each district with greenwave city.</p>
    )}
  </div>
);

const Row = ({ model, district }: { model: CityModel; district: ShownDistrict }) => {
  const { name, condition, summary, ageMs, seenMs } = district;
  const [symbol, label] = CONDITION_LABELS[condition];
  const problems = [
    ...describeDeliveryProblems(district),
    ...(summary ? describeProblems(summary) : []),
  ];
  return (
    <tr data-district={name} data-condition={condition}>
      <th scope="row">
        <button type="button" class="plain" onClick={() => (model.selected.value = name)}>
          {name}
        </button>
      </th>
      <td class={`condition ${condition}`} title={problems.join(', ')}>
        <span aria-hidden="true">{symbol}</span> {label}
        {problems.length > 0 && <small>{problems.join(', ')}</small>}
      </td>
      <td class="number">{seenMs === undefined ? '' : formatAge(ageMs)}</td>
      <td class="plan">{summary?.plan?.id ?? ''}</td>
    </tr>
  );
};
