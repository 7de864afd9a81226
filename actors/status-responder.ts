/**
 * Tracks a node's alarms, forecasts its signal changes, and responds to queries for alarms and
 * forecasts. The responder is not a state machine, because no control decision depends on it.
 */
import type { Context as Arrivals } from '../machines/vehicle-detection/arrivals.ts';
import type { BusEvent } from '../protocol/cluster/event.ts';
import { intersectionOf } from '../protocol/district/queries.ts';
import type { GreenwaveNode } from './node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';
import { AlarmTracker } from './observability/alarm-tracker.ts';
import { ForecastPublisher } from './observability/forecast-publisher.ts';
import { IntersectionStatus } from './observability/intersection-status.ts';
import { computeNodeForecast } from './observability/node-forecast.ts';

interface ReplyAddress {
  readonly host: string;
  readonly port: number;
}

export const createStatusResponder = (
  wiring: NodeWiring,
  options: ResolvedNodeOptions,
): Pick<GreenwaveNode, 'alarms' | 'forecast'> => {
  const { id, clock, wall } = options;
  const district = options.district.name;
  const intersection = intersectionOf(options.district, id)?.id;

  const alarms = new AlarmTracker({
    node: id,
    intersection,
    wall,
    onChange: (change) => wiring.writeJournal({ t: wall(), kind: 'alarm', ...change }),
  });
  const intersectionStatus = new IntersectionStatus();
  const sendAlarms = ({ host, port }: ReplyAddress, details = {}) => {
    const status = { alarms: alarms.standing(), ...intersectionStatus.getOverrides(), ...details };
    wiring.sendMessage({ type: 'node.alarms', district, ...status }, { host, port });
  };

  const forecast = () => computeNodeForecast(wiring.stateOf, clock.now());
  const forecastPublisher = new ForecastPublisher({
    clock,
    send: ({ host, port }) => {
      const groups = forecast();
      if (!groups || intersection === undefined) return;
      wiring.sendMessage({ type: 'node.forecast', district, intersection, groups }, { host, port });
    },
  });

  const respond = (event: BusEvent) => {
    if (event.type === 'phases.ask') {
      if (event.forecast) forecastPublisher.subscribe(event.reply, event.forMs);
      if (event.alarms) {
        const arrivals = wiring.stateOf('arrivals')?.context as Arrivals | undefined;
        sendAlarms(event.reply, intersectionStatus.getDetails(arrivals?.sensors ?? []));
      }
    } else if (event.type === 'membership.announce') {
      if (event.forecast) forecastPublisher.subscribe(event, 0);
      if (
        event.alarms &&
        (alarms.standing().length > 0 || intersectionStatus.getOverrides().orders)
      ) {
        sendAlarms(event);
      }
    } else if (event.type === 'node.acknowledge') {
      if (alarms.acknowledge(event.about, event.by)) sendAlarms(event.reply);
    }
  };

  if (!options.isObserver) {
    wiring.watch((emitted) => {
      // The bus also carries messages from other nodes, although the listener's TypeScript type
      // does not include them.
      const event = emitted as BusEvent;
      alarms.onEvent(event);
      intersectionStatus.onEvent(event);
      forecastPublisher.onEvent(event);
      respond(event);
    });
  }
  return { alarms, forecast };
};
