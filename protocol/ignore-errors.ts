/** Returns the result of an action whose failure needs no handling, or undefined if it throws. */
export const ignoreErrors = <T>(action: () => T): T | undefined => {
  try {
    return action();
  } catch {
    return undefined;
  }
};
