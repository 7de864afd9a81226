/**
 * Writes the metrics of a host in Prometheus's text format. The registry is made anew for each
 * reading, so nothing remains of a peer or an alarm that is gone.
 */
import { Counter, Gauge, Registry } from 'prom-client';
import type { HostReading } from './host-reader.ts';
import { metricTable } from './metric-table.ts';

export const CONTENT_TYPE = Registry.PROMETHEUS_CONTENT_TYPE;

export const exposition = (host: HostReading): Promise<string> => {
  const registry = new Registry();
  for (const [name, { kind, help, labels, of }] of Object.entries(metricTable)) {
    const options = { name, help, labelNames: labels, registers: [registry] };
    const metric = kind === 'counter' ? new Counter(options) : new Gauge(options);
    for (const [named, value] of of(host)) metric.inc(named, value);
  }
  return registry.metrics();
};
