/** Connects each incarnation of a cabinet's node to its lamps, its sensors and its network. */
import { realClock } from '../../../actors/bus/clock.ts';
import type { OpenLamps } from '../../../actors/district/io/lamps.ts';
import type { OpenSensors } from '../../../actors/district/io/sensors.ts';
import { toDistrictStore } from '../../../actors/district/io/store.ts';
import type { NodeOptions } from '../../../actors/district/node/node.ts';
import { cabinetSocket, sensorSocket } from '../../../cabinet/host/address.ts';
import type { AlarmKind } from '../../../protocol/district/alarm-table.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { intersectionOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Host, IncarnationIo } from '../../host/node-host.ts';
import { isSupervised } from '../../io/supervision.ts';
import { isTrial } from '../../keys/keyring.ts';
import { hasWiringTable, withExpectedSensors } from '../expected-sensors.ts';
import { lampsAt } from '../lamp-driver/lamp-driver-client.ts';
import { canRunCutOff, withLateAddress } from '../late-address.ts';
import { sensorsAt } from '../sockets/sensor-socket.ts';
import { HazardAlarm } from './hazard-alarm.ts';
import type { RunNodeOptions } from './run-node-options.ts';
import { refuseRealLamps } from './trial-lamps.ts';

export class CabinetIo {
  /** The latest contents of the district file. */
  district: District;
  /** True while the node cannot start, because the host lacks its address. */
  awaitsAddress = false;
  readonly hazards: HazardAlarm;
  readonly #host: Host<AlarmKind>;
  readonly #options: RunNodeOptions;
  readonly #intersection: Intersection;
  readonly #sensors: OpenSensors;
  #addressWait = new AbortController();

  constructor(host: Host<AlarmKind>, options: RunNodeOptions, intersection: Intersection) {
    const { district, id } = options;
    const { report } = host.reporter;
    this.district = district;
    this.hazards = new HazardAlarm(id, district, host.reporter);
    this.#host = host;
    this.#options = options;
    this.#intersection = intersection;
    this.#sensors =
      options.sensors ??
      withExpectedSensors(sensorsAt(sensorSocket(district, intersection.id), report), {
        // The sensors of `greenwave up` are simulated, and its next run may have none.
        data: isSupervised() || host.firstStore.isVolatile ? undefined : host.options.data,
        isExpected:
          options.expectSensors === true ||
          (!isSupervised() && hasWiringTable(options.file, intersection.id)),
        groups: () => (intersectionOf(this.district, id) ?? intersection).groups,
        report,
      });
  }

  connect({
    store,
    transport: sockets,
    restart,
  }: IncarnationIo): Pick<NodeOptions, 'district' | 'transport' | 'lamps' | 'sensors'> {
    const { district, id, tcpPort, through } = this.#options;
    this.close();
    this.#addressWait = new AbortController();
    this.awaitsAddress = false;
    const transport = withLateAddress(sockets, {
      address: { host: this.#host.address, port: tcpPort ?? district.discovery.tcpPort },
      isUnicast: (this.#options.peers ?? []).length > 0,
      runsCutOff: canRunCutOff(this.district, id, toDistrictStore(store)),
      onAddressTaken: restart.onConfigurationChanged,
      onBlocked: (isBlocked) => {
        this.awaitsAddress = isBlocked;
      },
      report: this.#host.reporter.report,
      signal: this.#addressWait.signal,
    });
    return {
      district: this.district,
      transport: through?.(transport) ?? transport,
      lamps: this.hazards.observe(this.#selectLamps()),
      sensors: this.#sensors,
    };
  }

  #selectLamps(): OpenLamps {
    const { district, id, ended, clock = realClock } = this.#options;
    const lamps =
      this.#options.lamps ??
      lampsAt({ door: { path: cabinetSocket(district, this.#intersection.id) }, now: clock.now });
    if (!isTrial(this.#options)) return lamps;
    return refuseRealLamps(lamps, (reason) =>
      ended({ why: 'refused', reason: `${id} cannot run: ${reason}` }),
    );
  }

  /** Ends the wait for the host's address. */
  close(): void {
    this.#addressWait.abort();
  }
}
