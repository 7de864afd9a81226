/**
 * Runs a node on this host with a real network, the host's clock and a store on disk, and restarts
 * it as a new incarnation when necessary. Used by `greenwave node` and by applications that embed a
 * node. Unless the caller provides lamps, the node connects to the intersection's lamp driver.
 */

import { realClock } from '../../../actors/bus/clock.ts';
import { toDistrictStore } from '../../../actors/district/io/store.ts';
import { DISTRICT_SUCCESSION } from '../../../actors/district/node/unstored-orders.ts';
import { ConfigError } from '../../../protocol/assert.ts';
import { alarmTable } from '../../../protocol/district/alarm-table.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import { openHost, startNode } from '../../host/node-host.ts';
import { isSupervised } from '../../io/supervision.ts';
import { checkStoreLocation } from '../../store/store-location.ts';
import { createNode } from '../create-node.ts';
import { watchDistrictFile } from '../district-watch.ts';
import { serveStartup } from '../sockets/startup-socket.ts';
import { openAlarmFile } from '../store/alarm-file.ts';
import { selectDataFolder } from '../store/default-store.ts';
import { findUnknown } from '../store/district-store.ts';
import { CabinetIo } from './cabinet-io.ts';
import { createCabinetMonitoring } from './cabinet-monitoring.ts';
import type { RunNodeOptions, RunningNode } from './run-node-options.ts';
import { watchTimeZoneRules } from './time-zone-rules.ts';

/**
 * Starts a node on this host, as `greenwave node` does. The node restarts within the process when
 * its cluster merges into another or its incarnation is superseded. If this function throws,
 * nothing was started.
 *
 * @param options The district, the node's id and the host's settings.
 * @returns A handle for accessing and stopping the node.
 * @throws `ConfigError` if the district does not contain the node.
 * @throws `OperatorError` if the interface, the seed peers, the store or the keys cannot be used.
 * @example
 * ```ts
 * const running = await runNode({
 *   district: readDistrict('district.json'),
 *   id: 'n1',
 *   keyFile: 'n1.key',
 *   ended: ({ reason }) => console.error(reason),
 * });
 * process.on('SIGTERM', () => void running.stop());
 * ```
 */
export const runNode = async (options: RunNodeOptions): Promise<RunningNode> => {
  const { district, id, journal, began, ended } = options;
  const intersection = intersectionOf(district, id);
  if (!intersection) {
    const message = `${id} is not a node of any intersection in ${district.name}`;
    throw new ConfigError([{ path: ['id'], message }]);
  }
  const data = selectDataFolder(options, district, id);
  const host = await openHost({
    ...options,
    data,
    alarmRules: alarmTable,
    findUnknown,
    warn: (message) => journal?.({ t: Date.now(), node: id, kind: 'error', message }),
  });
  const { keyring, reporter } = host;
  // `greenwave up` warns once for all of its nodes.
  const locationWarning =
    data === undefined || isSupervised() ? undefined : checkStoreLocation(data);
  if (locationWarning !== undefined) reporter.report(locationWarning);
  reporter.setAlarm('descriptionDiffers', options.fileProblem);
  const alarmFile = await openAlarmFile({ data, report: reporter.report, clock: options.clock });
  const io = new CabinetIo(host, options, intersection);
  const monitoring = createCabinetMonitoring(host, options, intersection.id);
  const running = await startNode(host, {
    lateness: monitoring.lateness,
    hasJournal: true,
    succession: DISTRICT_SUCCESSION,
    create: (shared, incarnation, agreed) =>
      createNode({
        ...shared,
        ...(agreed && { agreed }),
        ...io.connect(incarnation),
        ...monitoring.configure(),
        store: toDistrictStore(shared.store),
        signalControl: options.signalControl,
        lacks: options.lacks ?? [],
        readEventLog: options.readEventLog,
        waitForDistrict: options.waitForDistrict === true,
        mayHaveRealLamps: true,
        alarmRecorder: alarmFile,
      }),
    onCreated: (node, { store }) => {
      monitoring.attach(node);
      node.watch((event) => {
        if (event.type === 'lamps.lost' && event.code === 'missingFeatures')
          ended({ why: 'refused', reason: `${id} cannot run: ${event.reason}` });
      });
      began?.(node, toDistrictStore(store));
    },
  });
  const getNode = () => running.currentNode;
  const unwatchFile = watchDistrictFile(options.file, {
    node: id,
    district,
    onChange: (changed, whole) => {
      io.district = changed;
      io.hazards.updateFile(whole);
      reporter.setAlarm('descriptionDiffers', undefined);
      getNode().description?.updateFile(changed);
    },
    onError: (message) => reporter.setAlarm('descriptionDiffers', message),
  });
  const unwatchTimeZone = watchTimeZoneRules({
    timeZone: district.timeZone,
    clock: options.clock ?? realClock,
    wall: () => Date.now(),
    onChange: (reason) => reporter.setAlarm('timeZoneRulesDiffer', reason),
  });
  monitoring.serve(getNode);
  const startup = serveStartup({
    district,
    node: id,
    intersection: intersection.id,
    keyring,
    current: getNode,
    awaitsAddress: () => io.awaitsAddress,
    report: reporter.report,
  });
  return {
    get currentNode() {
      return getNode();
    },
    stop: async () => {
      startup.close();
      unwatchFile();
      unwatchTimeZone();
      await monitoring.closeAround(running.stop);
      io.close();
      await alarmFile.close();
    },
  };
};
