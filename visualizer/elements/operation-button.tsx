/**
 * A button that gives an operator's command after a confirmation. It is not rendered unless the user
 * may give that command now, so an open confirmation closes when the page disconnects.
 */
import { useState } from 'preact/hooks';
import { AUDIT_REASON_CHARS_MAX } from '../../protocol/cluster/audit.ts';
import type { Operation, Outcome } from '../model/operations.ts';
import { ConfirmedButton, type ConfirmedButtonProps } from './confirmed-button.tsx';

interface Props extends ConfirmedButtonProps {
  readonly operation: Operation;
  /** Called with each outcome, up to and including the last. */
  readonly onProgress?: (outcome: Outcome) => void;
  readonly onEnded?: (outcome: Outcome) => void;
}

export const OperationButton = ({ operation, onProgress, onEnded, ...button }: Props) => {
  const { model, title, children, onOpen } = button;
  const [reason, setReason] = useState('');
  if (!model.operator.may(operation)) return null;
  return (
    <ConfirmedButton
      {...button}
      footnote={`Recorded for ${model.operator.holder?.author}`}
      onOpen={() => {
        setReason('');
        onOpen?.();
      }}
      onConfirm={() =>
        void model.operator
          .operate(operation, { title, reason: reason.trim(), onProgress })
          .then(onEnded)
      }
    >
      {children}
      <label class="field">
        Reason
        <input
          type="text"
          value={reason}
          maxLength={AUDIT_REASON_CHARS_MAX}
          onInput={({ currentTarget }) => setReason(currentTarget.value)}
        />
      </label>
    </ConfirmedButton>
  );
};
