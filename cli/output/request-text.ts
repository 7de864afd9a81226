/** Formats what an external controller and the calls of vehicles did in a `greenwave drive` run. */

import { pluralise } from '../../runtime/pluralise.ts';
import type { CallSummary } from '../../studies/drive/priority/call-types.ts';
import type { RequestOutcome } from '../../studies/drive/request-types.ts';
import type { ControllerSummary } from '../../studies/external-controller/fallback-log.ts';

export const formatRequests = ({ controller, calls }: RequestOutcome): string[] => [
  ...(controller ? formatController(controller) : []),
  ...(calls ? [formatCalls(calls)] : []),
];

const formatController = (summary: ControllerSummary): string[] => {
  const { fallbackS, fallbackPercent, fallbackCount, fallbacks, overruledCount } = summary;
  const fallback =
    fallbackCount === 0
      ? 'no fallback'
      : `${pluralise(fallbackCount, 'fallback')} to adaptive control, for ${fallbackS} s ` +
        `(${fallbackPercent.toFixed(1)} % of the intersections’ time)`;
  return [
    `controller: ${fallback}; ${pluralise(overruledCount, 'stage')} started against its request`,
    ...fallbacks.map(
      ({ atS, durationS, message }) => `  at ${atS} s, for ${durationS} s: ${message}`,
    ),
  ];
};

const formatCalls = ({ priority, preemption, uncommitted }: CallSummary): string =>
  `${pluralise(priority, 'priority call')}, ${pluralise(preemption, 'preemption')}` +
  (uncommitted > 0 ? `; ${uncommitted} not committed` : '');
