/** All districts, the worst first: how each is, how old that is, and which plan runs there. */
import { type Condition, troublesOf } from '../../integrations/nats/centre/condition.ts';
import type { CityModel, ShownDistrict } from './city-model.ts';
import { ageText } from './city-text.ts';

/** A sign beside the word, so that nobody needs the colour. */
export const WORDS: Record<Condition, readonly [sign: string, word: string]> = {
  urgent: ['✕', 'urgent'],
  trouble: ['!', 'trouble'],
  silent: ['…', 'silent'],
  well: ['✓', 'well'],
};

export const DistrictList = ({ model }: { model: CityModel }) => (
  <div class="scrolled district-list">
    <table>
      <caption class="unseen">Districts, the worst first</caption>
      <thead>
        <tr>
          <th scope="col">District</th>
          <th scope="col">State</th>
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
      <p class="empty">No district yet. Each needs a gateway: greenwave city.</p>
    )}
  </div>
);

const Row = ({ model, district }: { model: CityModel; district: ShownDistrict }) => {
  const { name, condition, summary, ageMs, seenMs } = district;
  const [sign, word] = WORDS[condition];
  const troubles = summary ? troublesOf(summary) : [];
  return (
    <tr data-district={name} data-condition={condition}>
      <th scope="row">
        <button type="button" class="plain" onClick={() => (model.chosen.value = name)}>
          {name}
        </button>
      </th>
      <td class={`condition ${condition}`} title={troubles.join(', ')}>
        <span aria-hidden="true">{sign}</span> {word}
        {troubles.length > 0 && <small>{troubles.join(', ')}</small>}
      </td>
      <td class="number">{seenMs === undefined ? '' : ageText(ageMs)}</td>
      <td class="plan">{summary?.plan?.id ?? ''}</td>
    </tr>
  );
};
