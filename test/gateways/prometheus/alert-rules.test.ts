/**
 * Checks the alert rules and the dashboard in `docs/metrics`: they use only existing metrics, every
 * alarm has an alert, and each alert fires as expected under `promtool`.
 */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { controllerMetricTable } from '../../../gateways/ntcip/monitoring/controller-metrics.ts';
import { metricTable } from '../../../gateways/prometheus/metric-table.ts';
import { type AlarmKind, alarmTable } from '../../../protocol/district/alarm-table.ts';
import { isUrgent } from '../../../protocol/district/status/alarm-rows.ts';
import { removeFolder } from '../../remove-folder.ts';
import { ROOT } from '../../source-text.ts';
import { promtool, runPromtool } from './prometheus-tools.ts';

if (!promtool)
  console.log('skipped the promtool checks of the alert rules: promtool is not installed');

const read = (name: string) => readFileSync(join(ROOT, 'docs', name), 'utf8');
const rules = read('metrics/alerts.yml');
const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name = '']) => name);

/** Lists the kinds that a text selects from `greenwave_alarm`. */
const listAlarms = (text: string) =>
  [...text.matchAll(/greenwave_alarm\{[^}]*alarm=~?\\?"([\w|]+)/g)].flatMap(([, all = '']) =>
    all.split('|'),
  );

interface Panel {
  readonly title: string;
  readonly type: string;
  readonly targets: readonly [{ readonly expr: string; readonly instant?: boolean }];
  readonly fieldConfig: { defaults: { thresholds: { steps: readonly { color: string }[] } } };
}
const { panels }: { panels: Panel[] } = JSON.parse(read('metrics/dashboard.json'));
/** The tiles that are either green or red. */
const tiles = panels.filter(
  ({ type, fieldConfig }) =>
    type === 'stat' && fieldConfig.defaults.thresholds.steps.some(({ color }) => color === 'green'),
);

/** The alarms whose alert reads another metric, or another alarm of the same fault. */
const INDIRECT: readonly string[] = [
  'lampsLatched',
  'leaderless',
  'sensorFailed',
  'fallbackActive',
] satisfies AlarmKind[];

test.each(Object.entries(alarmTable))('%s has the alert that its row names', (kind, { alert }) => {
  const rule = rules.split('- alert: ').find((text) => text.startsWith(`${alert}\n`));
  expect(rule).toBeDefined();
  expect(listAlarms(rule ?? '').includes(kind)).toBe(!INDIRECT.includes(kind));
});

test('the dashboard counts every urgent alarm as critical', () => {
  const critical = tiles.find(({ title }) => title === 'Critical alarms');
  const counted = listAlarms(critical?.targets[0].expr ?? '');
  expect(
    Object.keys(alarmTable).filter((kind) => isUrgent(kind) && !counted.includes(kind)),
  ).toEqual([]);
});

test('a tile without current data is red, and does not show its last value', () => {
  for (const { targets, fieldConfig } of panels.filter(({ type }) => type === 'stat')) {
    expect(targets[0].instant).toBe(true);
    expect(fieldConfig.defaults.thresholds.steps[0]?.color).toBe('red');
  }
});

test.each(['metrics/alerts.yml', 'metrics/dashboard.json'])(
  '%s refers only to existing metrics and alarms',
  (file) => {
    const text = read(file);
    const names = new Set(text.match(/greenwave_\w+/g));
    expect(names.size).toBeGreaterThan(5);
    expect([...names].filter((name) => !metricTable[name] && !controllerMetricTable[name])).toEqual(
      [],
    );
    const alarms = listAlarms(text);
    expect(alarms.length).toBeGreaterThan(2);
    expect(alarms.filter((name) => !Object.hasOwn(alarmTable, name))).toEqual([]);
  },
);

const node = 'district="d", node="n1", intersection="x1"';
const lamps = 'district="d", intersection="x1"';

/**
 * The input series that trigger each alert. If an entry starts with a number, the series has that
 * constant value.
 */
const faultSeries: Readonly<Record<string, readonly string[]>> = {
  LampsLatched: [`greenwave_lamps_latched{${lamps}}`],
  LampsMismatched: [`greenwave_alarm{${node}, alarm="lampsMismatched"}`],
  KeysNotStored: [`greenwave_alarm{${node}, alarm="keysNotStored"}`],
  CommandUnverified: [`greenwave_alarm{${node}, alarm="commandRefused"}`],
  RevokedKey: [`greenwave_alarm{${node}, alarm="revokedKey"}`],
  KeyFileUnusable: [`greenwave_alarm{${node}, alarm="keyFileUnusable"}`],
  HazardUnaccepted: [`greenwave_alarm{${node}, alarm="hazardUnaccepted"}`],
  DescriptionDiffers: [`greenwave_alarm{${node}, alarm="descriptionDiffers"}`],
  PlanUnusable: [`greenwave_alarm{${node}, alarm="planUnusable"}`],
  DriverTooOld: [`greenwave_alarm{${node}, alarm="driverTooOld"}`],
  FlashingWithoutOrder: [`greenwave_alarm{${node}, alarm="lampsFlashing"}`],
  StoreFailed: [`greenwave_alarm{${node}, alarm="storeFailed"}`],
  EntriesLost: [`greenwave_alarm{${node}, alarm="entriesLost"}`],
  NodeDown: [`greenwave_node_up{${node}}`],
  HostUnreachable: ['up{job="greenwave", instance="h1", district="d"}'],
  LampDriverDown: [`greenwave_lamp_driver_up{${lamps}}`],
  LampsFlashing: [`greenwave_lamps_flashing{${lamps}}`, `0 greenwave_lamps_latched{${lamps}}`],
  // Two nodes report the loss of the same peer. The two reports must raise only one alert.
  NodeLost: [
    `greenwave_alarm{${node}, alarm="nodeLost", about="n3"}`,
    'greenwave_alarm{district="d", node="n2", intersection="x2", alarm="nodeLost", about="n3"}',
  ],
  MergeIncomplete: [`greenwave_alarm{${node}, alarm="mergeBlocked"}`],
  OrdersUnknown: [`greenwave_alarm{${node}, alarm="ordersUnknown"}`],
  NodeRetired: [`greenwave_alarm{${node}, alarm="nodeRetired"}`],
  Leaderless: [`1 greenwave_node_up{${node}}`],
  CommitsStalled: [`greenwave_alarm{${node}, alarm="commitsStalled"}`],
  ClockDiffers: [`greenwave_alarm{${node}, alarm="clockDiffers", about="n3"}`],
  OrderExpiryInDoubt: [`greenwave_alarm{${node}, alarm="orderExpiryInDoubt"}`],
  SensorFailed: [`greenwave_sensors_failed{${node}}`],
  DescriptionUnchecked: [`greenwave_alarm{${node}, alarm="descriptionUnchecked"}`],
  ControllerLost: [
    `greenwave_ntcip_up{${lamps}}`,
    `greenwave_alarm{${node}, alarm="controllerLost"}`,
  ],
  ControllerFlashing: [`greenwave_ntcip_flash_status{${lamps}}`],
  ControllerDetectorFailed: [`greenwave_ntcip_alarm{${lamps}, alarm="sensorFailed"}`],
  SteeringSuspended: [`greenwave_alarm{${node}, alarm="steeringSuspended"}`],
  SensorsSilent: [`greenwave_alarm{${node}, alarm="sensorsSilent"}`],
  LampsLost: [`greenwave_alarm{${node}, alarm="lampsLost"}`],
  FallbackUnavailable: [`greenwave_alarm{${node}, alarm="fallbackUnavailable"}`],
  NetworkPartlyBlocked: [`greenwave_alarm{${node}, alarm="nodeOutsideCluster", about="n3"}`],
  ProcessPaused: [`greenwave_alarm{${node}, alarm="processPaused"}`],
  CallDropped: [`greenwave_alarm{${node}, alarm="callDropped", about="x1"}`],
  StoreSlow: [`greenwave_alarm{${node}, alarm="storeSlow"}`],
  ClockJumped: [`greenwave_alarm{${node}, alarm="clockJumped"}`],
  TimeZoneRulesDiffer: [`greenwave_alarm{${node}, alarm="timeZoneRulesDiffer"}`],
  HostBusy: [`greenwave_event_loop_lateness_seconds{${node}, process="node"}`],
};

/**
 * Builds a series that is healthy in the first minute and faulty afterwards. The faulty value is 0
 * for `up` metrics and 1 for all others.
 */
const seriesOf = (text: string) => {
  const [, fixed, series = ''] = /^(?:(\d) )?(.*)$/.exec(text) ?? [];
  const isUp = /(^|_)up\{/.test(series);
  const values = fixed === undefined ? (isUp ? '1x1 0x40' : '0x1 1x40') : `${fixed}x42`;
  return { series, values };
};

test('every alert has a test case', () => {
  expect(
    Object.keys(faultSeries)
      .map((name) => `Greenwave${name}`)
      .sort(),
  ).toEqual([...alerts].sort());
});

/** Runs one test of promtool, which scrapes and evaluates once a minute, as Prometheus does by default. */
const testRules = (input_series: readonly object[], promql_expr_test: readonly object[]) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-rules-'));
  onTestFinished(() => removeFolder(folder));
  const rule_files = [join(ROOT, 'docs/metrics/alerts.yml')];
  const tests = [{ interval: '1m', input_series, promql_expr_test }];
  // The file can be written as JSON, because JSON is valid YAML.
  writeFileSync(join(folder, 'tests.yml'), JSON.stringify({ rule_files, tests }));
  return runPromtool(['test', 'rules', join(folder, 'tests.yml')]);
};
const expectValue = (expr: string, minute: number, value: number) => ({
  expr: `${expr} or vector(0)`,
  eval_time: `${minute}m`,
  exp_samples: [{ labels: '{}', value }],
});
const labelsOf = (alarm: string) => `district="${alarm}", node="n1", alarm="${alarm}"`;

test.skipIf(!promtool)('each alert is inactive at first, and fires when the fault persists', () => {
  // Each fault has a district of its own, so that the rules are evaluated only once.
  const series = Object.entries(faultSeries).flatMap(([name, texts]) =>
    texts.map((text) => seriesOf(text.replace('district="d"', `district="${name}"`))),
  );
  const checks = Object.keys(faultSeries).flatMap((name) => {
    const firing = `count(ALERTS{alertname="Greenwave${name}", district="${name}", alertstate="firing"})`;
    return [expectValue(firing, 0, 0), expectValue(firing, 30, 1)];
  });
  const file = join(ROOT, 'docs/metrics/alerts.yml');
  expect(runPromtool(['check', 'rules', file])).toContain(`${alerts.length} rules found`);
  expect(testRules(series, checks)).toContain('SUCCESS');
});

test.skipIf(!promtool)('an acknowledgement neither resolves an alert nor fires a new one', () => {
  const kinds = [...new Set(listAlarms(rules))];
  const series = kinds.flatMap((kind) => [
    { series: `greenwave_alarm{${labelsOf(kind)}, acknowledged="false"}`, values: '1x19 stale' },
    { series: `greenwave_alarm{${labelsOf(kind)}, acknowledged="true"}`, values: '_x20 1x20' },
  ]);
  const firing = 'ALERTS{alertstate="firing"}';
  const checks = [
    ...[19, 20, 21].map((minute) => expectValue(`count(${firing})`, minute, kinds.length)),
    expectValue(`count(count_over_time(${firing}[40m]))`, 40, kinds.length),
  ];
  expect(testRules(series, checks)).toContain('SUCCESS');
});

test.skipIf(!promtool)('a rule without a delay fires for an alarm that no scrape has seen', () => {
  const immediate = rules.split('- alert:').filter((rule) => !/^ +for: /m.test(rule));
  const kinds = immediate.flatMap(listAlarms);
  expect(kinds).toContain('processPaused');
  const series = kinds.map((kind) => ({
    series: `greenwave_alarm_ended{${labelsOf(kind)}}`,
    values: '_ 1 1 stale',
  }));
  const checks = [0, kinds.length, kinds.length, 0].map((count, minute) =>
    expectValue('count(ALERTS{alertstate="firing"})', minute, count),
  );
  expect(testRules(series, checks)).toContain('SUCCESS');
});

test('the panel of leaders has one colour, because a number of followers is no fault', () => {
  expect(panels.find(({ title }) => title === 'Leader')?.fieldConfig.defaults).toEqual({
    color: { mode: 'fixed', fixedColor: 'blue' },
  });
});

/** The series of a cabinet, which vanish after a minute if its host fails. */
const buildCabinet = (k: number, { fails = false, flashing = 0 } = {}) => {
  const target = `job="greenwave", instance="h${k}"`;
  const labels = `${target}, district="d", node="n${k}", intersection="x${k}"`;
  const valuesOf = (value: number) => (fails ? `${value} stale` : `${value}x10`);
  return [
    { series: `up{${target}}`, values: fails ? '1 0x10' : '1x10' },
    { series: `greenwave_node_up{${labels}}`, values: valuesOf(1) },
    { series: `greenwave_lamps_flashing{${labels}}`, values: valuesOf(flashing) },
  ];
};

test.skipIf(!promtool)('the tiles show each fault, and no zero without data', () => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-tiles-'));
  onTestFinished(() => removeFolder(folder));
  const [healthy, dead] = [buildCabinet(1), buildCabinet(2, { fails: true })];
  const constant = (series: string, value: number) => ({ series, values: `${value}x10` });
  const lost = constant(`greenwave_alarm{${node}, alarm="nodeLost", about="n2"}`, 1);
  // The columns are critical alarms, nodes down, lamps flashing and failed sensors.
  const cases = [
    [healthy, [0, 0, 0, 0]],
    [buildCabinet(1, { flashing: 1 }), [0, 0, 1, 0]],
    [
      [...healthy, constant(`greenwave_alarm{${node}, alarm="ordersUnknown"}`, 1)],
      [1, 0, 0, 0],
    ],
    [
      [...healthy, constant(`greenwave_ntcip_up{${lamps}}`, 0)],
      [1, 0, 0, 0],
    ],
    [
      [...healthy, constant(`greenwave_ntcip_flash_status{${lamps}}`, 6)],
      [0, 0, 1, 0],
    ],
    [
      [...healthy, ...dead],
      [0, 1, 0, 0],
    ],
    [
      [...healthy, ...dead, lost],
      [0, 1, 0, 0],
    ],
    [
      [...healthy, lost],
      [0, 1, 0, 0],
    ],
    [
      [...healthy, ...buildCabinet(2), lost],
      [0, 0, 0, 0],
    ],
    [dead, [null, 1, null, null]],
    [[], [null, null, null, null]],
  ] as const;
  const tests = cases.map(([series, values]) => ({
    interval: '1m',
    input_series: series,
    promql_expr_test: values.map((value, k) => ({
      eval_time: '8m',
      expr: tiles[k]?.targets[0].expr.replaceAll('$district', 'd'),
      exp_samples: value === null ? [] : [{ labels: '{}', value }],
    })),
  }));
  const testFile = join(folder, 'tests.yml');
  writeFileSync(testFile, JSON.stringify({ tests }));
  expect(runPromtool(['test', 'rules', testFile])).toContain('SUCCESS');
});
