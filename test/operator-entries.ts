/** Selects the entries of a history that record an operator's command, without the leader's own. */
export const listOperatorEntries = <Entry extends { readonly by: { readonly user?: string } }>(
  history: readonly Entry[] = [],
): Entry[] => history.filter(({ by }) => Object.keys(by).some((field) => field !== 'atMs'));
