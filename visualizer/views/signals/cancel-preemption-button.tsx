/** Cancels a preemption call, in the table of signals and in the side panel. */
import { OperationButton } from '../../elements/operation-button.tsx';
import type { PreemptionView } from '../../model/preemptions.ts';
import type { ViewModel } from '../../view-model/view-model.ts';

interface Props {
  readonly model: ViewModel;
  readonly preemption: PreemptionView;
  /** The signal, as the confirmation names it. */
  readonly label: string;
}

export const CancelPreemptionButton = ({ model, preemption, label }: Props) => {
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
