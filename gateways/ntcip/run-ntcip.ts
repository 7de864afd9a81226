/**
 * Runs `greenwave ntcip` on this host. It connects the supervisor to the event log, the journal and
 * the metrics and, for steering, to a node of the district.
 */

import { AlarmTracker } from '../../actors/alarm-list/alarm-tracker.ts';
import { realClock } from '../../actors/bus/clock.ts';
import type { GreenwaveNode } from '../../actors/district/node/node-types.ts';
import { cabinetFile, NTCIP_WRITER } from '../../formats/event-log/files/cabinet-files.ts';
import { createCause, HOST_CAUSE } from '../../protocol/alarms.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { AlarmKind } from '../../protocol/district/alarm-table.ts';
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { stripIntersectionLabels } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { RunNodeOptions } from '../../runtime/district/host/run-node-options.ts';
import { recordEvents } from '../event-recorder/event-recorder.ts';
import { createExcerptReader } from '../event-recorder/excerpt-reader.ts';
import type { Status } from './controller/status.ts';
import type { Contact } from './first-contact.ts';
import { Member } from './member.ts';
import type { ControllerMetrics } from './monitoring/controller-metrics.ts';
import { createRateNotice } from './monitoring/rate-notice.ts';
import type { ControlMode, SteeringOptions } from './steering/steering-loop.ts';
import type { Suspension } from './steering/suspension.ts';
import { type Listener, type Supervisor, startSupervisor } from './supervisor.ts';

/** The controller's own program handles these, and they need no operator. */
const ROUTINE_CAUSES: readonly Suspension['cause'][] = ['preemption', 'settling'];

export interface NtcipOptions {
  readonly district: District;
  readonly intersection: NumberedIntersection;
  /** The id of the node in the journal and, for steering, in the district. */
  readonly id: string;
  readonly contact: Contact;
  readonly eventLog: string;
  readonly metrics?: { readonly host: string; readonly port: number };
  readonly journal: (line: JournalLine) => void;
  /** Prints a message for the operator that reports no fault. */
  readonly notify: (message: string) => void;
  readonly steering?: Pick<SteeringOptions, 'holdMaxS' | 'advanceDistanceM' | 'detectorLengths'> & {
    readonly node: Omit<RunNodeOptions, 'district' | 'id'>;
  };
}

export interface RunningNtcip {
  readonly metricsUrl: string | undefined;
  /** Stops. Resolves with false if the controller did not confirm that it has control again. */
  readonly stop: () => Promise<boolean>;
}

export const runNtcip = async (options: NtcipOptions): Promise<RunningNtcip> => {
  const { district, intersection, id: node, contact, journal, steering } = options;
  const clock = realClock;
  const report = (message: string) => journal({ t: Date.now(), node, kind: 'error', message });
  const alarms = createAlarms(options);
  let supervisor: Supervisor | undefined;
  let status: Status | undefined;
  let rate: number | undefined;
  const noticeRate = createRateNotice(options.notify, clock.now);
  let mode: ControlMode = 'monitoring';

  // Monitoring needs none of a node's code. Loading it later would interrupt the polls.
  const nodeModule = steering && (await import('../../runtime/district/host/run-node.ts'));
  const metrics: ControllerMetrics | undefined =
    options.metrics &&
    (await (
      await import('./monitoring/controller-metrics.ts')
    ).serveControllerMetrics({
      ...options.metrics,
      labels: { district: district.name, intersection: intersection.id },
      read: () => ({ status, rate, mode, alarms: alarms.list() }),
    }));
  const recorder = recordEvents({
    file: cabinetFile(options.eventLog, intersection.id, NTCIP_WRITER),
    collectDue: () => [],
    report,
  });
  const member =
    steering &&
    new Member({
      intersection: intersection.id,
      digest: digestOf(stripIntersectionLabels(intersection)),
      onDescription: (isDifferent) => {
        const reason = `the district has another description of ${intersection.id}; restart with its file`;
        alarms.set('steeringSuspended', node, isDifferent ? reason : undefined);
      },
      now: clock.now,
      update: (inputs) => supervisor?.update(inputs),
    });
  const listener: Listener = {
    onEvents: (events) => {
      const offsetMs = Date.now() - clock.now();
      recorder.add(events.map((event) => ({ ...event, at: event.at + offsetMs })));
      metrics?.onEvents(events);
    },
    onLamps: (lamps) => {
      if (Object.keys(lamps).length === 0) status = undefined;
      journal({ t: Date.now(), node, kind: 'lamps', intersection: intersection.id, lamps });
      member?.onLamps(lamps);
    },
    onStage: (stage) => {
      const event = { type: 'phases.changed' as const, stage, mode, greenS: 0 };
      if (member) member.onStage(stage);
      else journal({ t: Date.now(), node, kind: 'fact', event });
    },
    onActivity: (activity) =>
      journal({
        t: Date.now(),
        node,
        kind: 'activity',
        intersection: intersection.id,
        ...activity,
      }),
    onAlarm: alarms.set,
    onStatus: (latest, latestRate) => {
      [status, rate] = [latest, latestRate];
      noticeRate(rate);
    },
    onPoll: (durationMs, failure) => metrics?.onPoll(durationMs, failure),
  };
  const onMode: SteeringOptions['onMode'] = (changed, suspension) => {
    mode = changed;
    const value = suspension ? { suspended: suspension.cause } : mode;
    journal({ t: Date.now(), node, kind: 'state', machine: 'steering', value });
    member?.onMode(mode, suspension?.cause);
    const isFault = suspension !== null && !ROUTINE_CAUSES.includes(suspension.cause);
    alarms.set('steeringSuspended', intersection.id, undefined);
    if (isFault) alarms.set('steeringSuspended', intersection.id, suspension.reason);
  };

  const onWarning = (message: string) => options.notify(`warning: ${message}`);

  // Nothing is written before the node delivers a traffic estimate or a plan.
  const started = startSupervisor({
    ...contact,
    intersection,
    clock,
    listener,
    ...(member && { steering: { ...steering, onFrame: member.onFrame, onMode, onWarning } }),
  });
  supervisor = started;
  if (!contact.connection) alarms.set('controllerLost', intersection.id, contact.problem);
  const stopSupervisor = async () => {
    const isReleased = await started.stop();
    metrics?.close();
    await recorder.end();
    return isReleased;
  };
  const joined =
    member &&
    (await nodeModule
      ?.runNode({
        ...steering.node,
        district,
        id: node,
        journal,
        lamps: member.lamps,
        sensors: member.sensors,
        signalControl: member.signalControl,
        lacks: ['lampOverrides', 'controlOverrides', 'calls'],
        readEventLog: createExcerptReader({
          district,
          intersection,
          folder: options.eventLog,
          hasDefaultChannels: false,
        }),
        began: alarms.attach,
      })
      .catch(async (error: unknown) => {
        await stopSupervisor();
        throw error;
      }));
  return {
    metricsUrl: metrics?.url,
    stop: async () => {
      const isReleased = await stopSupervisor();
      await joined?.stop();
      return isReleased;
    },
  };
};

/** Keeps the alarms of the controller, in the node's list as soon as there is a node. */
const createAlarms = ({ id: node, journal }: NtcipOptions) => {
  const active = new Map<string, Parameters<GreenwaveNode['alarms']['raise']>>();
  let tracker: GreenwaveNode['alarms'] = new AlarmTracker({
    node,
    wall: Date.now,
    onChange: (change) => journal({ t: Date.now(), kind: 'alarm', ...change }),
  });
  return {
    list: () => tracker.standing(),
    set: (alarm: AlarmKind, about: string, reason: string | undefined): void => {
      const key = `${alarm} ${about}`;
      if (reason === undefined) {
        active.delete(key);
        tracker.end(alarm, about);
      } else {
        const cause = createCause(HOST_CAUSE, reason);
        active.set(key, [alarm, reason, about, cause]);
        tracker.raise(alarm, reason, about, cause);
      }
    },
    attach: ({ alarms }: GreenwaveNode): void => {
      tracker = alarms;
      for (const alarm of active.values()) tracker.raise(...alarm);
    },
  };
};
