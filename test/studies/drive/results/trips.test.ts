/** Tests the statistics that are computed from SUMO's tripinfo and statistics files. */
import { expect, test } from 'vitest';
import { readStatistics, readTrips } from '../../../../studies/drive/results/trips.ts';

const trip = (values: Record<string, number>, co2Mg?: number) => {
  const text = Object.entries(values)
    .map(([name, value]) => `${name}="${value}"`)
    .join(' ');
  return `<tripinfo ${text}>${co2Mg === undefined ? '' : `<emissions CO2_abs="${co2Mg}"/>`}</tripinfo>`;
};
const arrived = { depart: 10, departDelay: 4, arrival: 60, duration: 50, timeLoss: 16 };
const driving = { depart: 20, departDelay: 0, arrival: -1, duration: 30, timeLoss: 10 };
const outside = { depart: -1, departDelay: 30, arrival: -1, duration: 0, timeLoss: 0 };

test('delay includes vehicles that are still driving or could not depart, and CO2 is summed over all', () => {
  const trips = [
    trip({ ...arrived, waitingTime: 8, waitingCount: 2 }, 250_000),
    trip({ ...driving, waitingTime: 2, waitingCount: 1 }, 750_000),
    trip(outside),
  ];
  expect(readTrips(`<tripinfos>${trips.join('')}</tripinfos>`)).toEqual({
    vehicles: 3,
    arrived: 1,
    waitingOutside: 1,
    meanDelayS: 20,
    meanTripS: 40,
    meanWaitingS: 5,
    meanStops: 1.5,
    co2Kg: 1,
    people: 0,
    meanPeopleDelayS: 0,
  });
});

test('each pedestrian is counted once, with the total time loss of all their walks', () => {
  const walk = (timeLoss: number) => `<walk depart="0" arrival="50" timeLoss="${timeLoss}"/>`;
  const person = (...walks: string[]) => `<personinfo id="a">${walks.join('')}</personinfo>`;
  const text = `<tripinfos>${person(walk(10), walk(20))}${person(walk(6))}${person()}</tripinfos>`;
  expect(readTrips(text)).toMatchObject({ vehicles: 0, people: 2, meanPeopleDelayS: 18 });
});

test('pedestrians who are still walking are counted, but excluded from the mean delay', () => {
  const walk = (arrival: number, timeLoss: number) =>
    `<personinfo id="a"><walk depart="0" arrival="${arrival}" timeLoss="${timeLoss}"/></personinfo>`;
  const text = `<tripinfos>${walk(50, 12)}${walk(-1, 0)}</tripinfos>`;
  expect(readTrips(text)).toMatchObject({ people: 2, meanPeopleDelayS: 12 });
});

test('times can be in [D:]HH:MM:SS format', () => {
  const times =
    'depart="00:00:10" departDelay="00:01:00" arrival="01:00:00" timeLoss="1:00:00:05.5"';
  const { meanDelayS } = readTrips(`<tripinfos><tripinfo ${times}/></tripinfos>`);
  expect(meanDelayS).toBe(86_465.5);
});

test('a run without vehicles has statistics of zero', () => {
  expect(readTrips('<tripinfos/>')).toMatchObject({ vehicles: 0, meanDelayS: 0, co2Kg: 0 });
});

test('teleports, collisions and emergency stops are read from the statistics file', () => {
  const text = `<statistics><teleports total="2" jam="2"/>
    <safety collisions="1" emergencyStops="3" emergencyBraking="0"/></statistics>`;
  expect(readStatistics(text)).toEqual({ teleports: 2, collisions: 1, emergencyStops: 3 });
});
