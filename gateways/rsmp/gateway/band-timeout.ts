/**
 * The timeout for dynamic bands (M0023): a plan that a supervisor selected or changed is released
 * when that supervisor has been disconnected for too long. The setting outlasts its expiry, so it
 * applies to every later loss of the connection.
 */
import { isAutomaticPlan } from '../../../machines/district/commands/plan-ids.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { PersistedBandTimeout } from '../session/persisted-state.ts';
import { basePlanId } from './time-plans.ts';

const MINUTE_MS = 60_000;

export class BandTimeout {
  #state: PersistedBandTimeout = { minutes: 0 };
  /** A counter that increases whenever `state` changes. */
  changes = 0;

  get state(): PersistedBandTimeout {
    return this.#state;
  }

  restore(state: PersistedBandTimeout | undefined): void {
    this.#state = state ?? this.#state;
  }

  setMinutes(minutes: number): void {
    this.#update({ ...this.#state, minutes });
  }

  /** Records that a supervisor has selected or changed a plan. */
  recordForced(plan: Plan, supervisor: string): void {
    this.#update({ ...this.#state, forced: { plan: basePlanId(plan), supervisor } });
  }

  /** Forgets the supervisor's plan once another plan is active. Call this with every new state. */
  observe(activePlan: Plan): void {
    const { minutes, forced } = this.#state;
    if (forced && (isAutomaticPlan(activePlan) || basePlanId(activePlan) !== forced.plan)) {
      this.#update({ minutes });
    }
  }

  /** Returns the supervisor whose plan must be released, if any. */
  findExpired(disconnectedMsOf: (supervisor: string) => number): string | undefined {
    const { minutes, forced } = this.#state;
    if (minutes === 0 || !forced) return undefined;
    return disconnectedMsOf(forced.supervisor) >= minutes * MINUTE_MS
      ? forced.supervisor
      : undefined;
  }

  #update(state: PersistedBandTimeout): void {
    this.#state = state;
    this.changes += 1;
  }
}
