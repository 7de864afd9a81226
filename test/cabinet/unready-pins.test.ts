/** Tests which states of the pins a starting driver waits for, and which are wiring errors. */
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fileHardware, findUnreadyPins } from '../../cabinet/hardware/file-hardware.ts';
import { crossing } from './crossing.ts';
import { temporaryFolder } from './quick-district.ts';

type Change = (at: (path: string) => string) => void;
const linkToNothing =
  (path: string): Change =>
  (at) => {
    rmSync(at(path), { recursive: true, force: true });
    symlinkSync(at('../../gpio5'), at(path));
  };
const linkToEmptyPin: Change = (at) => {
  linkToNothing('east/red')(at);
  mkdirSync(at('../../gpio5'));
};
const setDirection =
  (direction: string): Change =>
  (at) =>
    writeFileSync(at('east/red/direction'), `${direction}\n`);

test.for<[string, Change, string | undefined]>([
  ['a pin is not exported', linkToNothing('east/red'), 'east/red/value is missing'],
  ['a pin has no value yet', linkToEmptyPin, 'east/red/value is missing'],
  ['a feedback pin is not exported', linkToNothing('east/red-sensed'), 'red-sensed/value is'],
  ['the watchdog is not exported', linkToNothing('watchdog'), 'watchdog/value is missing'],
  ['the whole directory is late', linkToNothing('.'), 'north/green/value is missing'],
  ['a pin is still an input', setDirection('in'), 'is not an output yet'],
  ['a pin is an output', setDirection('out'), undefined],
  ['a bulb has no link', (at) => renameSync(at('east/red'), at('east/rot')), undefined],
])('if %s', { tags: 'posix' }, ([, change, problem]) => {
  const folder = join(temporaryFolder(), 'bulbs');
  fileHardware(folder, crossing());
  change((path) => join(folder, 'crossing', path));
  expect(findUnreadyPins(folder, crossing())).toEqual(problem && expect.stringContaining(problem));
});
