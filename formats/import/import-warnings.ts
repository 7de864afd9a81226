/** Formats the warnings of an import that precedes a SUMO run. */

import { pluralise } from '../../runtime/pluralise.ts';
import type { ImportWarning } from './import-result.ts';

const SHOWN_MAX = 10;

export const formatImportWarnings = (warnings: readonly ImportWarning[]): string[] => {
  const more = warnings.length - SHOWN_MAX;
  return [
    ...warnings
      .slice(0, SHOWN_MAX)
      .map(({ location, message }) => `warning: ${location}: ${message}`),
    ...(more > 0
      ? [
          `${pluralise(more, 'more warning')} omitted; greenwave import lists all, given the same import options`,
        ]
      : []),
  ];
};
