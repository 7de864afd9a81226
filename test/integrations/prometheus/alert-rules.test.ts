/**
 * The alert rules and the dashboard in `docs/metrics` use metrics that exist, there is an alert for
 * each row of "Somebody has to go there", and each alert fires when it should, by Prometheus's own
 * `promtool`.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { metricTable } from '../../../integrations/prometheus/metric-table.ts';
import { alarmTable } from '../../../protocol/alarms.ts';
import { ROOT } from '../../source-text.ts';
import { promtool, runPromtool } from './prometheus-tools.ts';

if (!promtool) console.log('left out: what promtool says of the alert rules; it is not installed');

const read = (name: string) => readFileSync(join(ROOT, 'docs', name), 'utf8');
const rules = read('metrics/alerts.yml');
const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name = '']) => name);

test.each(['metrics/alerts.yml', 'metrics/dashboard.json'])(
  '%s names metrics and alarms that exist',
  (file) => {
    const text = read(file);
    const names = new Set(text.match(/greenwave_\w+/g));
    expect(names.size).toBeGreaterThan(5);
    expect([...names].filter((name) => metricTable[name] === undefined)).toEqual([]);
    const alarms = [...text.matchAll(/alarm=~?\\?"([\w|]+)/g)].flatMap(([, all = '']) =>
      all.split('|'),
    );
    expect(alarms.length).toBeGreaterThan(2);
    expect(alarms.filter((name) => !Object.hasOwn(alarmTable, name))).toEqual([]);
  },
);

test('each row of "Somebody has to go there" names its alert', () => {
  const [, part = ''] = read('alarms.md').split('## Somebody has to go there');
  const rows = (part.split('\n## ')[0] ?? '').split('\n').filter((line) => line.startsWith('| `'));
  expect(rows.length).toBeGreaterThan(5);
  const named = rows.map((row) => /`(Greenwave\w+)` \|$/.exec(row)?.[1] ?? row);
  expect(named.filter((name) => !alerts.includes(name))).toEqual([]);
});

const node = 'district="d", node="n1", intersection="x1"';
const lamps = 'district="d", intersection="x1"';

/** What goes wrong in each trial. A number before the name is a value that stays. */
const trouble: Readonly<Record<string, readonly string[]>> = {
  LampsLatched: [`greenwave_lamps_latched{${lamps}}`],
  LampsMismatched: [`greenwave_alarm{${node}, alarm="lampsMismatched"}`],
  StoreFailed: [`greenwave_alarm{${node}, alarm="storeFailed"}`],
  EntriesLost: [`greenwave_alarm{${node}, alarm="entriesLost"}`],
  NodeDown: [`greenwave_node_up{${node}}`],
  LampDriverDown: [`greenwave_lamp_driver_up{${lamps}}`],
  LampsFlashing: [`greenwave_lamps_flashing{${lamps}}`, `0 greenwave_lamps_latched{${lamps}}`],
  // Two nodes miss the same one, and there is one alert.
  NodeLost: [
    `greenwave_alarm{${node}, alarm="nodeLost", about="n3"}`,
    'greenwave_alarm{district="d", node="n2", intersection="x2", alarm="nodeLost", about="n3"}',
  ],
  Leaderless: [`1 greenwave_node_up{${node}}`],
  SensorFailed: [`greenwave_sensors_failed{${node}}`],
  HostBusy: [`greenwave_event_loop_lateness_seconds{${node}, process="node"}`],
};

/** Nothing is wrong in the first minute. Down is 0, and all other trouble is 1. */
const seriesOf = (text: string) => {
  const [, fixed, series = ''] = /^(?:(\d) )?(.*)$/.exec(text) ?? [];
  const isUp = /_up\{/.test(series);
  const values = fixed === undefined ? (isUp ? '1x1 0x40' : '0x1 1x40') : `${fixed}x42`;
  return { series, values };
};

test('there is a trial of each alert', () => {
  expect(
    Object.keys(trouble)
      .map((name) => `Greenwave${name}`)
      .sort(),
  ).toEqual([...alerts].sort());
});

test.skipIf(!promtool)('each alert is silent at first, and fires when the trouble lasts', () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-rules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(ROOT, 'docs/metrics/alerts.yml');
  const firing = (name: string, minute: number, count: number) => ({
    eval_time: `${minute}m`,
    expr: `count(ALERTS{alertname="Greenwave${name}", alertstate="firing"}) or vector(0)`,
    exp_samples: [{ labels: '{}', value: count }],
  });
  const trials = {
    rule_files: [file],
    evaluation_interval: '1m',
    tests: Object.entries(trouble).map(([name, series]) => ({
      interval: '1m',
      input_series: series.map(seriesOf),
      promql_expr_test: [firing(name, 0, 0), firing(name, 30, 1)],
    })),
  };
  // Every JSON text is YAML.
  const trial = join(folder, 'trials.yml');
  writeFileSync(trial, JSON.stringify(trials));
  expect(runPromtool(['check', 'rules', file])).toContain(`${alerts.length} rules found`);
  expect(runPromtool(['test', 'rules', trial])).toContain('SUCCESS');
});
