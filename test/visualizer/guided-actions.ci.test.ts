/**
 * Tests the guided actions and the descriptions of their outcomes, in simulated districts.
 */
import { expect, test } from 'vitest';
import { importSynchro } from '../../formats/synchro/import/import-synchro.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { layOutCorridors } from '../../simulation/time-space/corridor.ts';
import { leaderOf } from '../../visualizer/model/district-view.ts';
import {
  type GuidedAction,
  planFireEngine,
  planPartition,
} from '../../visualizer/model/guide/guided-actions.ts';
import { OutcomeTracker } from '../../visualizer/model/guide/outcome-tracker.ts';
import { History } from '../../visualizer/model/history.ts';
import { listEpisodes, readReplay } from '../../visualizer/model/replay/replay.ts';
import { formatDelay } from '../../visualizer/model/wording.ts';
import { createDemoDistrict, type DistrictName } from '../../visualizer/sources/districts.ts';
import { SimulationRun } from '../../visualizer/sources/simulation-run.ts';

const start = async (name: DistrictName | District, startS = 10) => {
  const run = new SimulationRun({
    seed: 5,
    district: typeof name === 'string' ? createDemoDistrict(name) : name,
  });
  const history = new History(run.snapshot);
  const advance = async (seconds: number) => {
    await run.run(run.nowMs + seconds * 1000);
    history.append(run.takeLines());
  };
  const district = () => history.at(history.lastMs);
  const perform = async (action: GuidedAction | undefined, seconds: number) => {
    if (!action) throw new Error('the action is not available');
    const tracker = new OutcomeTracker(action, history);
    run.act(action);
    await advance(seconds);
    return tracker.describe(run.nowMs).replaceAll('\u00a0', ' ');
  };
  const leader = () => leaderOf(district())?.node ?? 'none';
  await advance(startS);
  return { district, perform, leader, run, history, advance };
};

test('killing the leader names its successor and the delay, until too few voters are left', async () => {
  const { district, perform, leader } = await start('arterial');
  const former = leader();
  const text = await perform({ kind: 'kill', node: former }, 3);
  const timeOf = (note: RegExp) => district().notes.findLast((one) => note.test(one.text))?.t ?? 0;
  const delayMs = timeOf(/elected leader/) - timeOf(/^kill/);
  expect(text).toBe(`${former} was killed; ${leader()} took over as leader after ${delayMs} ms.`);
  expect(await perform({ kind: 'restart', node: former }, 4)).toContain(
    `${former} recognised ${leader()} as leader after`,
  );
  const { voters } = district();
  const followers = voters.filter(({ node }) => node !== leader());
  for (const { node } of followers.slice(0, 2)) await perform({ kind: 'kill', node }, 0.1);
  expect(await perform({ kind: 'kill', node: leader() }, 3)).toContain(
    'no leader can be elected with 2 of 5 voters',
  );
  expect(await perform(planFireEngine(district(), undefined), 12)).toContain('not been committed');
});

test.each(['arterial', 'town9'] as const)(
  'the signals of a killed leader in %s keep cycling',
  async (name) => {
    const { perform, leader } = await start(name);
    expect(await perform({ kind: 'kill', node: leader() }, 90)).toContain('are still cycling.');
  },
);

test('cutting the network leaves the leader in the minority, which rejoins afterwards', async () => {
  const { district, perform, leader, history } = await start('arterial');
  const former = leader();
  const text = await perform(planPartition(district()), 30);
  expect(text).toMatch(new RegExp(`^${former} and n\\d were cut off; ${leader()} took over`));
  expect(text).toContain('The signals kept changing on both sides.');
  history.append([{ t: history.lastMs, node: former, kind: 'error', message: 'waiting' }]);
  expect(district().nodes.get(former)?.trouble).toBe('waiting');
  expect(await perform({ kind: 'heal' }, 6)).toMatch(
    new RegExp(`reconnected; ${former} and n\\d recognised ${leader()} as leader after \\d`),
  );
  expect(district().nodes.get(former)?.trouble).toBeUndefined();
});

// A shared intersection flashes for most of its first minute.
test.each([
  ['arterial', 3, 10],
  ['shared', 1, 60],
] as const)('a fire engine in %s gets green at %i intersections', async (name, count, startS) => {
  const { district, perform } = await start(name, startS);
  const [corridor] = layOutCorridors(district().streets);
  const text = await perform(planFireEngine(district(), corridor), 35);
  expect(text.match(/held its green|turned green after \d/g)).toHaveLength(count);
});

test('a fire engine gets its green even if a pedestrian clearance has just begun', async () => {
  const checked = checkDistrict((await importSynchro('examples/corridor/UTDF.csv', {})).district);
  if ('problems' in checked) throw new Error('the example is invalid');
  const { district, perform, advance } = await start(checked.district);
  const [corridor] = layOutCorridors(district().streets);
  const action = planFireEngine(district(), corridor);
  const [first] = action?.kind === 'preempt' ? action.route : [];
  const isCrossingServed = () => {
    const { lamps = {} } = district().intersections.get(first?.intersection ?? '') ?? {};
    return lamps[first?.group ?? ''] === 'red' && Object.values(lamps).includes('green');
  };
  for (let count = 0; count < 200 && !isCrossingServed(); count += 1) await advance(1);
  expect(isCrossingServed()).toBe(true);
  expect(await perform(action, 70)).toMatch(/green: \S+ turned green after [23]\d/);
});

test('a renewed call stays served, the replay of a crash names it, and a restart does not repeat it', async () => {
  const { district, perform, leader, history } = await start('arterial');
  const action = planFireEngine(district(), layOutCorridors(district().streets)[0]);
  await perform(action, 30);
  expect(await perform(action, 1)).not.toContain('is next');
  const node = leader();
  await perform({ kind: 'kill', node }, 12);
  const crash = listEpisodes(history).find(({ kind }) => kind === 'fault');
  const result = crash && readReplay(history, crash).steps.at(-1)?.text;
  expect(result).toContain('The signals at a1, a2 and a3 served a preemption.');
  const { length } = district().notes;
  await perform({ kind: 'restart', node }, 4);
  const added = district()
    .notes.slice(length)
    .map(({ text }) => text);
  expect(added).toEqual([`start ${node}`, `${node} is a member`]);
});

test('the failover time is that of the replay, even if the exit is recorded late', async () => {
  const { leader, run, history } = await start('arterial');
  const action = { kind: 'kill', node: leader() } as const;
  const tracker = new OutcomeTracker(action, history);
  run.act(action);
  await run.run(run.nowMs + 3000);
  const lines = run.takeLines().filter(({ node }) => node !== 'city');
  const position = lines.findIndex(
    (line) => line.kind === 'fact' && line.event.type === 'election.elected',
  );
  const t = (lines[position]?.t ?? 0) - 1;
  history.append(
    lines.toSpliced(position, 0, { t, node: action.node, kind: 'process', standing: 'ended' }),
  );
  const [episode] = listEpisodes(history).slice(-1);
  const elected =
    episode && readReplay(history, episode).steps.find(({ kind }) => kind === 'elected');
  const delayMs = (elected?.atMs ?? 0) - (episode?.fromMs ?? 0);
  expect(delayMs).toBeGreaterThan(1);
  expect(tracker.describe(run.nowMs)).toContain(`as leader after ${formatDelay(delayMs)}.`);
});

test('the streets between the intersections have traffic from the start', async () => {
  const run = new SimulationRun({ seed: 5, district: createDemoDistrict('arterial') });
  await run.run(6500);
  const lines = run.takeLines();
  const roads = lines.find((line) => line.kind === 'roads')?.roads ?? [];
  const vehicles = lines.find((line) => line.kind === 'traffic')?.vehicles ?? [];
  const usedLanes = new Set(vehicles.filter((_, k) => k % 3 === 1));
  const inner = roads.filter(({ from, to }) => from !== undefined && to !== undefined);
  const used = inner.filter(({ lanes }) => lanes.some((lane) => usedLanes.has(lane)));
  expect(inner).toHaveLength(10);
  expect(used.length).toBeGreaterThanOrEqual(8);
});
