/** The option `--quirk` of `greenwave virtual-controller`. */
import { InvalidArgumentError, Option } from 'commander';
import type { Quirks } from '../../gateways/ntcip/virtual-controller/quirks.ts';
import { integerInRange } from './options.ts';

const NAMES =
  'too-big=OBJECTS, no-v2c, scalar-instance=1, scalar-instance=none, no-v3-objects, delay=MS, loss=PERCENT';

const parseQuirk = (text: string): Quirks => {
  const [name, value = ''] = text.split('=');
  if (text === 'no-v2c') return { ignoreV2c: true };
  if (text === 'no-v3-objects') return { withoutV3Objects: true };
  if (name === 'too-big' && value) return { maxVarbinds: integerInRange(1, 1000)(value) };
  if (name === 'delay' && value) return { delayMs: integerInRange(0, 60_000)(value) };
  if (name === 'loss' && value) return { lossRate: integerInRange(0, 100)(value) / 100 };
  if (name === 'scalar-instance' && (value === '1' || value === 'none')) {
    return { scalarInstance: value };
  }
  throw new InvalidArgumentError(`It must be one of ${NAMES}.`);
};

export const quirkOption = (): Option =>
  new Option('--quirk <name>', `imitate a vendor or a poor link; repeatable: ${NAMES}`).argParser(
    (text: string, previous: Quirks | undefined) => ({ ...previous, ...parseQuirk(text) }),
  );
