/**
 * Runs a district through plan changes and a change of its offset from UTC or of the date, while
 * links, power and clocks fail at random, and judges the end of every green. Meanwhile an operator
 * edits the timetable, adds an intersection that the other files lack, and retires one.
 *
 * The faults themselves excuse nothing. A green is exempt only during a transition that is due: after
 * its node's start, a change of plan, midnight or daylight saving time, or a change of the time that
 * its node can know. An alarm about a plan excuses only the intersection that it names.
 */

import { canonicalJson } from '../../../protocol/digest.ts';
import { buildRetireCommand } from '../../../protocol/district/log/roster.ts';
import type { Timetable } from '../../../protocol/district/plan-timetable.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { parseTimetable } from '../../../runtime/district/operator/timetable-rows.ts';
import { createRandom, type Random } from '../../../simulation/district/random.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import { submitAsOperator } from '../../../simulation/scenarios/maintenance.ts';
import {
  computeLatenessS,
  findExpectedPlan,
  type GreenEnd,
  readClock,
  type Schedule,
  wrap,
} from './plan-oracle.ts';
import { createStreet } from './street.ts';
import { createFreePlan, createTown, HOUR_MS, MINUTE_MS, slowTiming, withoutLast } from './town.ts';

const RUN_MS = 18 * MINUTE_MS;
const TRANSITION_MS = 110_000;
/** A plan may start a minute late, and a node waits for another if it loses its leader just then. */
const PLAN_DELAY_MS = 150_000;
/** A leader first notices whom it has lost, and then corrects the time and tells the others. */
const CORRECTION_MS = 45_000;
/** An operator acts this long before the next fault, so that a command is committed or lost by then. */
const OPERATION_MS = 15_000;
const DRIFT_PPM = 100;
const TOLERANCE_S = 1 + (DRIFT_PPM * RUN_MS) / 1e9;
const IN_STEP_S = 0.15;

const NIGHTS = {
  'Europe/Berlin': ['2027-01-14T23:00Z', '2027-03-28T01:00Z', '2027-10-31T01:00Z'],
  'America/New_York': ['2027-07-02T04:00Z', '2027-03-14T07:00Z', '2027-11-07T06:00Z'],
  'Australia/Lord_Howe': ['2027-06-30T13:30Z', '2027-10-02T15:30Z', '2027-04-03T15:00Z'],
};

interface Host {
  readonly id: string;
  errorMs: number;
  side: number;
  leader?: string | undefined;
  hasHadLeader?: boolean;
  /** True if a leader may have given the node a wrong time, which it passes on until corrected. */
  isMisled?: boolean;
  /** True if the clocks that the node has consulted must have given it the right time. */
  isRight: boolean;
  /** The start of the latest transition that the node's start or a change of `isRight` causes. */
  movedMs: number;
  /** Since when the node has had the same leader, and that leader has had the same clocks to go by. */
  ledSinceMs: number;
  ledBy: string;
  /** The schedule of the latest log entry that the node has received, and since when. */
  schedule: Schedule;
  scheduleIndex: number;
  rescheduledMs: number;
  /** The last time at which an alarm, the leader's file or a retirement excused the intersection. */
  excusedMs: number;
  mode?: string;
}

const partition = (simulation: Simulation, hosts: readonly Host[]) =>
  simulation.partition(
    [...new Set(hosts.map(({ side }) => side))].map((side) =>
      hosts.filter((host) => host.side === side).map(({ id }) => id),
    ),
  );

const injectFault = (simulation: Simulation, hosts: Host[], random: Random, unsetMs: number) => {
  const some = hosts.filter(() => random.chance(0.4));
  const setClock = (host: Host, errorMs: number) => {
    host.errorMs = errorMs;
    simulation.setWall(host.id, errorMs);
  };
  const far = random.between(5, 7) * HOUR_MS;
  const errorMs = Math.round(
    random.pick([random.between(2_000, 25_000), far]) * random.pick([-1, 1]),
  );
  const kind = random.pick([
    'partition',
    'partition',
    'heal',
    'powerCut',
    'powerCut',
    'jump',
    'repair',
  ]);
  if (kind === 'jump') for (const host of some) setClock(host, errorMs);
  else if (kind === 'repair') for (const host of hosts) setClock(host, 0);
  else if (kind === 'powerCut') {
    const bootErrorMs = random.pick([0, 0, errorMs, unsetMs - simulation.now()]);
    for (const host of random.chance(0.15) ? hosts : some) {
      if (simulation.node(host.id).standing === 'down') continue;
      simulation.kill(host.id);
      simulation.at(simulation.now() + random.between(5_000, 120_000), () => {
        setClock(host, Math.round(bootErrorMs));
        Object.assign(host, {
          isRight: bootErrorMs === 0,
          movedMs: simulation.now(),
          ledBy: '',
          leader: undefined,
          hasHadLeader: false,
          isMisled: false,
        });
        simulation.restart(host.id);
      });
    }
  } else {
    const sides = kind === 'heal' ? 1 : random.pick([2, 2, hosts.length]);
    for (const host of hosts) host.side = Math.floor(random.between(0, sides));
    partition(simulation, hosts);
  }
};

/** Updates which nodes must have the right time, from the clocks on their side of the partition. */
const assessHosts = (simulation: Simulation, hosts: readonly Host[]) => {
  const nowMs = simulation.now();
  const running = hosts.filter(({ id }) => simulation.node(id).standing === 'running');
  for (const side of new Set(running.map((host) => host.side))) {
    const group = running.filter((host) => host.side === side);
    const leader = group.find((host) => host.leader === host.id);
    const wrong = group.filter(({ errorMs }) => errorMs !== 0);
    const wereRight = group.every(({ isRight }) => isRight);
    // Of two equal halves, the right one keeps a time that was right.
    const isRight =
      wrong.length * 2 < group.length || (wereRight && wrong.length * 2 === group.length);
    const isMisled = group.some((host) => host.isMisled);
    const ledBy = leader ? `${leader.id} ${group.map(({ id, errorMs }) => [id, errorMs])}` : '';
    for (const host of group) {
      if (host.ledBy !== ledBy || !leader) Object.assign(host, { ledBy, ledSinceMs: nowMs });
      const isCorrected = nowMs - host.ledSinceMs >= CORRECTION_MS;
      const isLedRight = isRight && (isCorrected || (host.isRight && !isMisled));
      if (leader) host.isMisled = !isRight || (isMisled && !isCorrected);
      // Until it has had a leader, a node follows its own clock.
      const isAloneRight = host.hasHadLeader ? host.isRight : host.errorMs === 0;
      const isNowRight = leader ? isLedRight : isAloneRight;
      host.hasHadLeader ||= host.leader !== undefined;
      if (isNowRight !== host.isRight) Object.assign(host, { isRight: isNowRight, movedMs: nowMs });
    }
  }
};

/** Returns the hosts on the side of a leader that has kept its office for a while, the leader first. */
const findLedHosts = (simulation: Simulation, hosts: readonly Host[]): Host[] => {
  const running = hosts.filter(({ id }) => simulation.node(id).standing === 'running');
  const leader = running.find(
    (host) => host.leader === host.id && simulation.now() - host.ledSinceMs > CORRECTION_MS / 2,
  );
  return leader
    ? [leader, ...running.filter((host) => host !== leader && host.side === leader.side)]
    : [];
};

/** A leader gives a substitute timing to an intersection that its file lacks, and must say so. */
const recordExcuses = (simulation: Simulation, hosts: readonly Host[]) => {
  for (const host of hosts) {
    if (host.leader === undefined) continue;
    const { alarms, file } = simulation.node(host.leader);
    const own = `x${host.id.slice(1)}`;
    const isNamed = alarms.some(({ alarm, about }) => alarm === 'planUnusable' && about === own);
    const isUnscheduled = !host.schedule.within && !host.schedule.outside;
    const isUnknown = file.intersections.every(({ id }) => id !== own);
    if (isNamed || (isUnscheduled && isUnknown)) host.excusedMs = simulation.now();
  }
};

export interface Verdict {
  readonly problems: string[];
  /** The greens that were compared with the true time, with and without a leader, and with others. */
  readonly counts: { led: number; leaderless: number; inStep: number };
  /** Of the first two, those under a free plan, and those after each of the operator's actions. */
  readonly cases: { free: number; edited: number; added: number; retired: number };
}

/** Returns the lateness that each plan would mean, for a green whose node may have any time. */
const listLatenessesS = (district: District, end: GreenEnd) =>
  district.plans.map((plan) => computeLatenessS(district, plan, end));

const runNight = async (seed: number, timeZone: string, changeMs: number, verdict: Verdict) => {
  const random = createRandom(seed, `night ${changeMs}`);
  const startWallMs = changeMs - Math.round(random.between(5, 14) * MINUTE_MS);
  const planChange = readClock(timeZone, startWallMs + random.between(3, 13) * MINUTE_MS).slice(
    0,
    5,
  );
  const hours = random.pick([
    { from: planChange, to: '12:00' },
    { from: '12:00', to: planChange },
  ]);
  const count = random.pick([3, 3, 4, 5]);
  const town = createTown({ count: count + 1, timeZone, hours });
  const plans = [...town.plans, createFreePlan(count + 1)];
  const district = { ...town, expect: count, plans, timing: slowTiming() };
  const clocks = { offsetMsMax: 1e8, driftPpmMax: DRIFT_PPM };
  const { simulation, ends } = createStreet({ seed, district, startWallMs, clocks });
  const configured: Schedule = { ...hours, within: 'rush', outside: undefined };
  const schedules = new Map<string, Schedule>();
  const hosts: Host[] = [];
  const addHost = (id: string) => {
    const nowMs = simulation.now();
    const host: Host = {
      id,
      errorMs: 0,
      side: 0,
      isRight: true,
      movedMs: nowMs,
      ledSinceMs: nowMs,
      ledBy: '',
      schedule: configured,
      scheduleIndex: 0,
      rescheduledMs: 0,
      excusedMs: 0,
    };
    const receive = (index: number, timetable: Timetable | undefined) => {
      const schedule = schedules.get(canonicalJson(timetable ?? null)) ?? configured;
      if (index <= host.scheduleIndex) return;
      if (schedule !== host.schedule) host.rescheduledMs = simulation.now();
      Object.assign(host, { schedule, scheduleIndex: index });
    };
    simulation.node(id).onEvent = (event) => {
      if (event.type === 'election.elected') host.leader = event.leader;
      if (event.type === 'election.lost') host.leader = undefined;
      if (event.type === 'mode.changed') host.mode = event.mode;
      if (event.type === 'replica.restored') receive(event.index, event.state.timetable);
      if (event.type === 'replica.committed' && event.command.kind === 'timetable.set')
        receive(event.index, event.command.timetable);
    };
    hosts.push(host);
    simulation.start([id]);
  };
  for (const id of simulation.ids.slice(0, count)) {
    simulation.node(id).file = withoutLast(district);
    addHost(id);
  }

  const done = new Set<'edited' | 'added' | 'retired'>();
  const operator = createRandom(seed, `operator ${changeMs}`);
  const operate = () => {
    const [leader, ...followers] = findLedHosts(simulation, hosts);
    const state = leader && simulation.node(leader.id).observed.replica()?.state;
    if (!leader || !state) return;
    const action = operator.pick(['edited', 'edited', 'added', 'retired'] as const);
    if (action === 'edited') {
      const pickPlan = () => operator.pick(['rush', 'night', undefined, undefined]);
      const schedule = { ...hours, within: pickPlan(), outside: pickPlan() };
      const rows = [
        `daily ${hours.from} ${schedule.within ?? '-'}`,
        `daily ${hours.to} ${schedule.outside ?? '-'}`,
      ];
      const timetable = operator.chance(0.85) ? parseTimetable(rows, district) : undefined;
      if (timetable) schedules.set(canonicalJson(timetable), schedule);
      simulation
        .node(leader.id)
        .propose({ kind: 'timetable.set', ...(timetable && { timetable }) });
    } else if (action === 'added') {
      if (done.has(action)) return;
      addHost(`n${count + 1}`);
      Object.assign(hosts.at(-1) ?? {}, { side: leader.side });
      partition(simulation, hosts);
    } else {
      const [host] = followers;
      if (!host || followers.length < 3) return;
      const retirement = { nodes: [], intersections: [`x${host.id.slice(1)}`] };
      // The retirement ends the current green.
      host.excusedMs = simulation.now();
      submitAsOperator(simulation, leader.id, buildRetireCommand(state, retirement));
      simulation.at(simulation.now() + OPERATION_MS / 2, () => {
        simulation.kill(host.id);
        hosts.splice(hosts.indexOf(host), 1);
      });
    }
    done.add(action);
  };
  for (let atMs = MINUTE_MS; atMs < RUN_MS; atMs += random.between(20_000, 240_000)) {
    if (atMs < RUN_MS * 0.7) simulation.at(atMs - OPERATION_MS, operate);
    simulation.at(atMs, () => injectFault(simulation, hosts, random, -startWallMs));
  }

  const lastEnds = new Map<string, GreenEnd>();
  const judge = (end: GreenEnd) => {
    const host = hosts.find(({ id }) => id.slice(1) === end.intersection.slice(1));
    if (!host) return;
    const nowMs = end.atMs - startWallMs;
    const plan = findExpectedPlan(district, host.schedule, end.atMs);
    const settledMs = PLAN_DELAY_MS + TRANSITION_MS;
    const isPlanNew = [-30_000, 60_000, 120_000, 180_000, settledMs].some(
      (ms) => findExpectedPlan(district, host.schedule, end.atMs - ms) !== plan,
    );
    const isOffsetNew =
      end.atMs > changeMs - 30_000 && end.atMs < changeMs + 30_000 + TRANSITION_MS;
    if (isPlanNew || isOffsetNew || simulation.node(host.id).standing !== 'running') return;
    if (nowMs - Math.max(host.rescheduledMs, host.excusedMs) < settledMs) return;
    const place = `seed ${seed}, ${timeZone} ${readClock(timeZone, end.atMs)} (${Math.round(nowMs / 1000)} s): ${end.intersection}`;
    if (host.isRight && nowMs - host.movedMs > settledMs) {
      verdict.counts[host.ledBy ? 'led' : 'leaderless'] += 1;
      const isFree = plan.id === 'night';
      for (const kind of isFree ? [...done, 'free' as const] : done) verdict.cases[kind] += 1;
      if (host.mode !== (isFree ? 'free' : 'coordinated'))
        verdict.problems.push(`${place} has the mode ${host.mode} under the plan ${plan.id}`);
      const latenessS = computeLatenessS(district, plan, end);
      if (Math.abs(latenessS) > TOLERANCE_S)
        verdict.problems.push(`${place} is ${latenessS.toFixed(1)} s off the plan ${plan.id}`);
    }
    if (nowMs - host.ledSinceMs < settledMs) return;
    const other = lastEnds.get(host.ledBy);
    lastEnds.set(host.ledBy, end);
    if (!other || end.atMs - other.atMs > 20_000) return;
    verdict.counts.inStep += 1;
    const othersS = listLatenessesS(district, other);
    const apartS = listLatenessesS(district, end).map((ownS, k) =>
      Math.abs(wrap(ownS - (othersS[k] ?? 0), district.plans[k]?.cycleS ?? 1)),
    );
    if (Math.min(...apartS) > IN_STEP_S)
      verdict.problems.push(`${place} is not in step with ${other.intersection}`);
  };
  while (simulation.now() < RUN_MS && simulation.violations.length === 0) {
    await simulation.runFor(1_000);
    assessHosts(simulation, hosts);
    recordExcuses(simulation, hosts);
    for (const end of ends.splice(0)) judge(end);
  }
  verdict.problems.push(
    ...simulation.violations.map((one) => `seed ${seed}: ${JSON.stringify(one)}`),
  );
};

/** Runs a midnight, and the nights in which daylight saving time begins and ends. */
export const runBadNights = async (seed: number): Promise<Verdict> => {
  const verdict: Verdict = {
    problems: [],
    counts: { led: 0, leaderless: 0, inStep: 0 },
    cases: { free: 0, edited: 0, added: 0, retired: 0 },
  };
  const [timeZone, changes] = createRandom(seed, 'zone').pick(Object.entries(NIGHTS));
  for (const change of changes) await runNight(seed, timeZone, Date.parse(change), verdict);
  return verdict;
};
