/**
 * A button that gives an operator's command after a confirmation. It is not rendered unless the user
 * may give that command now, so an open confirmation closes, with a notice, when the page disconnects.
 */
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { AUDIT_REASON_CHARS_MAX } from '../../protocol/cluster/audit.ts';
import type { Operation, Outcome } from '../model/operations.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { useFocusFallback } from './use-focus-fallback.ts';
import './operation.css';

const WITHDRAWN =
  'Nothing was sent: the situation changed while you were confirming the command. Check the present state.';

interface Props {
  readonly model: ViewModel;
  readonly operation: Operation;
  readonly label: string;
  /** The command as a phrase that names its signal, such as "Set a3 to flash". */
  readonly title: string;
  /** What the user should know or choose before confirming. */
  readonly children?: ComponentChildren;
  /** The button's tooltip, if `title` depends on choices in the confirmation. */
  readonly hint?: string;
  readonly disabled?: boolean;
  readonly onOpen?: () => void;
  /** Called with each outcome, up to and including the last. */
  readonly onProgress?: (outcome: Outcome) => void;
  readonly onEnded?: (outcome: Outcome) => void;
}

export const OperationButton = (props: Props) =>
  props.model.operator.may(props.operation) ? <PermittedButton {...props} /> : null;

const PermittedButton = (props: Props) => {
  const [isOpen, setIsOpen] = useState(false);
  const button = useFocusFallback<HTMLButtonElement>();
  return (
    <>
      <button
        ref={button}
        type="button"
        title={props.hint ?? props.title}
        aria-haspopup="dialog"
        disabled={props.disabled}
        onClick={() => {
          props.onOpen?.();
          setIsOpen(true);
        }}
      >
        {props.label}
      </button>
      {isOpen && <Confirmation {...props} onClose={() => setIsOpen(false)} />}
    </>
  );
};

const Confirmation = (props: Props & { readonly onClose: () => void }) => {
  const { model, operation, title, children, onProgress, onEnded, onClose } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const [reason, setReason] = useState('');
  const titleId = useId();
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    return () => {
      if (element?.open) model.notice.value = { text: WITHDRAWN, isError: true };
    };
  }, [model]);
  const confirm = (event: Event) => {
    event.preventDefault();
    dialog.current?.close();
    void model.operator
      .operate(operation, { title, reason: reason.trim(), onProgress })
      .then(onEnded);
  };
  return (
    <dialog ref={dialog} class="confirmation" aria-labelledby={titleId} onClose={onClose}>
      {/* The key that is held, or the double click, which has opened the dialog must not confirm it. */}
      <form
        onSubmit={confirm}
        onKeyDown={(event) => event.key === 'Enter' && event.repeat && event.preventDefault()}
        onClick={(event) => event.detail > 1 && event.preventDefault()}
      >
        <h2 id={titleId}>{title}?</h2>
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
        <footer>
          <span class="faint">Recorded for {model.operator.holder?.author}</span>
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button type="submit" class="primary">
            Confirm
          </button>
        </footer>
      </form>
    </dialog>
  );
};
