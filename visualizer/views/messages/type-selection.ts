/** The message types that the sequence diagram displays, including those that have yet to occur. */
export interface TypeSelection {
  readonly isShownByDefault: boolean;
  readonly exceptions: readonly string[];
}

export const selectAllExcept = (exceptions: readonly string[]): TypeSelection => ({
  isShownByDefault: true,
  exceptions,
});

export const selectOnly = (type: string): TypeSelection => ({
  isShownByDefault: false,
  exceptions: [type],
});

export const isTypeShown = (
  { isShownByDefault, exceptions }: TypeSelection,
  type: string,
): boolean => isShownByDefault !== exceptions.includes(type);

export const toggleType = (
  { isShownByDefault, exceptions }: TypeSelection,
  type: string,
): TypeSelection => ({
  isShownByDefault,
  exceptions: exceptions.includes(type)
    ? exceptions.filter((other) => other !== type)
    : [...exceptions, type],
});
