/** Adds to a frame of the past the plan that the event logs show for its time. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import { createLocalMsConverter } from '../../../actors/district/time/local-time.ts';
import { DAY_MS } from '../../../protocol/cluster/time-base.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { SignalLogs } from '../../elements/use-signal-logs.ts';
import type { DistrictView } from '../../model/district-view.ts';
import { findLoggedPlan } from '../../model/event-log/logged-plan.ts';
import { PastSource } from '../../sources/past-source.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';

export const useLoggedPlan = (
  { source }: ViewModel,
  { district, t }: PlaybackFrame,
  { statuses }: SignalLogs,
): { district: DistrictView; planNote?: string } => {
  const [plans, setPlans] = useState<readonly Plan[] | Error>();
  const { timeZone } = district.streets;
  const toLocalMs = useMemo(() => createLocalMsConverter(timeZone), [timeZone]);
  useEffect(() => {
    if (source instanceof PastSource)
      source.service.query({ kind: 'midnightPlans' }).then(setPlans, setPlans);
  }, [source]);
  if (!plans) return { district };
  if (plans instanceof Error)
    return { district, planNote: `The plan cannot be drawn: ${plans.message}.` };
  const signals = [...statuses.values()].flatMap((status) => status?.log?.signal ?? []);
  const { running, unknown } = findLoggedPlan(signals, plans, t);
  return {
    district: { ...district, plan: running, observedPlanAheadMs: (toLocalMs(t) % DAY_MS) - t },
    ...(unknown.length > 0 && {
      planNote: `No plan is drawn at ${unknown.join(', ')}, because the timing of that time is in none of today’s plans.`,
    }),
  };
};
