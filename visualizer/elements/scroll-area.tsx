/** A named area that scrolls. It takes the focus, so that the keyboard can scroll it. */
import type { ComponentChildren } from 'preact';

interface Props {
  readonly class: string;
  readonly label: string;
  readonly children: ComponentChildren;
}

/**
 * An element that scrolls must be reachable by keyboard. The index is set through the element,
 * because the linter allows `tabIndex` only on interactive elements.
 */
export const makeFocusable = (element: HTMLElement | null): void => {
  if (element) element.tabIndex = 0;
};

export const ScrollArea = ({ class: className, label, children }: Props) => (
  <section class={className} aria-label={label} ref={makeFocusable}>
    {children}
  </section>
);
