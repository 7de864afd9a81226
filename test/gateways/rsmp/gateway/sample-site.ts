/**
 * The gateway's view of one intersection, over the real replicated state machine and in virtual
 * time. The district commits each valid command at once.
 */
import { readerOf } from '../../../../gateways/rsmp/exchange-list/statuses.ts';
import { encodeValue } from '../../../../gateways/rsmp/exchange-list/values.ts';
import { ActiveAlarms } from '../../../../gateways/rsmp/gateway/active-alarms.ts';
import { AlarmInputs } from '../../../../gateways/rsmp/gateway/alarm-inputs.ts';
import { DistrictAccess } from '../../../../gateways/rsmp/gateway/district-access.ts';
import { IntersectionView } from '../../../../gateways/rsmp/gateway/intersection-view.ts';
import { findOutdatedBase } from '../../../../machines/district/proposals/derived-commands.ts';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type {
  InboundMessage,
  InboundMessageOf,
} from '../../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { withDefaults } from '../../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../../runtime/files/operator-error.ts';
import { crossroads } from '../../../e2e/crossroads.ts';

const base = crossroads(2, 1);
const splits = base.intersections[0]!.stages.map(({ id }) => ({ stage: id, splitS: 10 }));
const plan = {
  id: 'day',
  cycleS: 10 * splits.length,
  intersections: base.intersections.map(({ id }) => ({ id, offsetS: 3, splits })),
};
export const district = withDefaults({ ...base, plans: [plan], timeZone: 'UTC' });

type Report = Partial<InboundMessageOf<'node.alarms'>>;

export class SampleSite {
  nowMs = 0;
  leader: string | null = 'n1';
  /** If set, commits fail with this error. */
  failure: Error | undefined;
  state: State = {
    voters: [{ node: 'n1', store: 's' }],
    members: district.intersections.map((intersection, k) => ({
      node: `n${k + 1}`,
      store: 's',
      intersection,
      links: [],
    })),
    plan: { ...plan, id: 'day.t1.1' },
  };
  readonly now = () => this.nowMs;
  readonly alarms = new ActiveAlarms(this.now);
  readonly alarmInputs = new AlarmInputs([{ input: 100, detector: 1 }], this.now);
  readonly access: DistrictAccess = new DistrictAccess(
    {
      state: () => this.state,
      leader: () => this.leader,
      planTimeMs: this.now,
      acknowledge: () => {},
      commit: async (command) => {
        this.apply(command);
        return { index: 1, term: 1, ms: 0 };
      },
    },
    this.now,
  );
  readonly view: IntersectionView;

  constructor(intersection = district.intersections[0]!) {
    this.view = new IntersectionView({
      district,
      intersection,
      alarms: this.alarms,
      state: () => this.state,
      hasLeader: () => this.access.hasLeader,
      planTimeMs: this.now,
      now: this.now,
      nowMs: this.now,
    });
  }

  apply(command: Command): void {
    if (this.failure) throw this.failure;
    const problems = [
      ...validateCommand(this.state, command),
      ...findOutdatedBase(this.state, command),
    ];
    if (problems.length > 0) throw new OperatorError(problems.join());
    this.state = apply(this.state, command);
  }

  /** Delivers a node's alarm report. The gateway reads no other fields of the message. */
  report(fields: Report, onChange: Parameters<ActiveAlarms['record']>[1] = () => {}): void {
    const report = { type: 'node.alarms', from: 'n1', alarms: [], ...fields };
    this.view.recordMessage(report as InboundMessage);
    this.alarms.record(report, onChange);
  }

  controller() {
    return this.view.controller({
      priorities: [],
      bandTimeoutMinutes: 0,
      alarmInputs: this.alarmInputs.signals(),
    });
  }

  read(code: string, name: string) {
    const read = readerOf('1.2.1', { kind: 'controller', code, name });
    return encodeValue(read?.(this.controller(), { sxlVersion: '1.2.1', number: 0 }));
  }
}
