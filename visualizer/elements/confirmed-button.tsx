/**
 * A button that asks for a confirmation, as everything must that changes lamps. If the button is
 * removed meanwhile, its confirmation closes with a notice.
 */
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';
import { useFocusFallback } from './use-focus-fallback.ts';
import './operation.css';

const WITHDRAWN =
  'Nothing was sent: the situation changed while you were confirming the command. Check the present state.';

export interface ConfirmedButtonProps {
  readonly model: ViewModel;
  readonly label: string;
  /** The command as a phrase that names its signal, such as "Set a3 to flash". */
  readonly title: string;
  /** What the user should know or choose before confirming. */
  readonly children?: ComponentChildren;
  /** The button's tooltip, if `title` depends on choices in the confirmation. */
  readonly hint?: string;
  readonly disabled?: boolean;
  readonly onOpen?: () => void;
}

interface Props extends ConfirmedButtonProps {
  /** Stands beside the buttons of the confirmation. */
  readonly footnote?: string;
  readonly onConfirm: () => void;
}

export const ConfirmedButton = (props: Props) => {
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
  const { model, title, children, footnote, onConfirm, onClose } = props;
  const dialog = useRef<HTMLDialogElement>(null);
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
    onConfirm();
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
        <footer>
          <span class="faint">{footnote}</span>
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
