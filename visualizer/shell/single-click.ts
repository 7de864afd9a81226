/** Keeps a double click from performing an action twice. */

/**
 * Returns a click handler that ignores the second click of a double click. By then the action is
 * under way, and the button under the pointer may already be that of another action.
 */
export const onSingleClick =
  (perform: () => unknown) =>
  ({ detail: clickCount }: MouseEvent): void => {
    if (clickCount <= 1) perform();
  };
