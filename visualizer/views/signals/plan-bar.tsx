/** Says which plan the district runs and who selected it, and lets an operator change that. */
import { useState } from 'preact/hooks';
import { isManualPlan, planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { OperationButton } from '../../elements/operation-button.tsx';
import { useQuery } from '../../elements/use-query.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { formatExpiry } from '../../view-model/format.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { useDuration } from './duration-field.tsx';

interface Props {
  readonly model: ViewModel;
  readonly district: DistrictView;
}

export const PlanBar = ({ model, district }: Props) => {
  const { plan } = district.plan ?? {};
  const isManual = plan !== undefined && isManualPlan(plan);
  const isAsked = isManual && model.currency.value === 'present';
  const query = isAsked ? ({ kind: 'planEnd' } as const) : undefined;
  const { answer } = useQuery(model, query, district.log.at(-1)?.index);
  if (!plan) return null;
  const end = answer ? ` ${formatExpiry(answer.untilMs, district.t)}` : '';
  return (
    <div class="plan-bar">
      <p>
        Plan <strong>{planNameOf(plan)}</strong>{' '}
        <span class={isManual ? 'warn' : 'faint'}>
          {isManual ? `runs by hand${end}` : 'was selected automatically'}
        </span>
      </p>
      {model.operator.may({ kind: 'resumeSchedule' }) && (
        <RunPlanButton model={model} district={district} running={plan} />
      )}
      {isManual && (
        <OperationButton
          model={model}
          operation={{ kind: 'resumeSchedule' }}
          label="Return to the schedule…"
          title={`Return all signals of ${district.name} to the schedule`}
        />
      )}
    </div>
  );
};

const RunPlanButton = ({ model, district, running }: Props & { readonly running: Plan }) => {
  const [openings, setOpenings] = useState(0);
  const [chosen, setChosen] = useState<string>();
  const query = openings > 0 ? ({ kind: 'planNames' } as const) : undefined;
  const { answer: names = [], problem, isLoading } = useQuery(model, query, openings);
  const plan = [chosen, planNameOf(running), ...names].find((name) => name && names.includes(name));
  const { field, duration, phrase, reset } = useDuration();
  const emptyText = isLoading ? 'Loading …' : (problem ?? 'The district has no named plan');
  return (
    <OperationButton
      model={model}
      operation={{ kind: 'runPlan', plan: plan ?? '', ...duration }}
      label="Run a plan…"
      hint="Run a plan by hand"
      title={`Run the plan ${plan ?? '…'} at all signals of ${district.name} ${phrase}`}
      onOpen={() => {
        setOpenings(openings + 1);
        setChosen(undefined);
        reset();
      }}
    >
      <label class="field">
        Plan
        <select
          required
          value={plan ?? ''}
          onChange={({ currentTarget }) => setChosen(currentTarget.value)}
        >
          {names.length === 0 && <option value="">{emptyText}</option>}
          {names.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      {field}
      <p class="faint">The schedule is suspended while this plan runs.</p>
    </OperationButton>
  );
};
