/** A preemption with its source or its cancellation, in the table of signals and in the side panel. */
import { OperationButton } from '../../elements/operation-button.tsx';
import { useQuery } from '../../elements/use-query.ts';
import { formatPreemption, type PreemptionView } from '../../model/preemptions.ts';
import type { ViewModel } from '../../view-model/view-model.ts';

interface Props {
  readonly model: ViewModel;
  readonly preemption: PreemptionView;
  /** The signal, as the confirmation names it. */
  readonly label: string;
}

/** Only the node knows the group and the source of a preemption whose call is not in the journal. */
const useServedPreemption = (
  model: ViewModel,
  { intersection, isReportedOnly }: PreemptionView,
) => {
  const isAsked = isReportedOnly && model.currency.value === 'present';
  const nodes = isAsked ? model.throttledFrame.value?.district.nodes.values().toArray() : [];
  // A call that takes over from another brings its own stage.
  const stage = nodes?.find((node) => node.intersection === intersection)?.stage;
  return useQuery(model, isAsked ? { kind: 'servedPreemption', intersection } : undefined, stage)
    .answer;
};

export const PreemptionItem = ({ model, preemption: listed, label }: Props) => {
  const served = useServedPreemption(model, listed);
  const preemption = { ...listed, group: listed.group ?? served?.group };
  return (
    <div class="item">
      <strong class="warn">{formatPreemption(preemption)}</strong>{' '}
      {served?.source === 'cabinet' && (
        <span class="faint">by the cabinet’s own input, until that is released</span>
      )}
      {(!listed.isReportedOnly || served?.source === 'district') && (
        <CancelButton model={model} preemption={preemption} label={label} />
      )}
    </div>
  );
};

const CancelButton = ({ model, preemption, label }: Props) => {
  const { intersection, group } = preemption;
  return (
    <OperationButton
      model={model}
      operation={{ kind: 'cancelPreemption', intersection, ...(group && { group }) }}
      label="Cancel preemption…"
      title={`Cancel the preemption ${group ? `for ${group} ` : ''}at ${label}`}
    >
      <p class="faint">An emergency vehicle that is still on its way loses its green.</p>
    </OperationButton>
  );
};
