/**
 * `greenwave clear`: ends a latch to flashing after an operator has looked at the lamps.
 *
 * It asks the lamp driver, so that the result that it prints is the driver's own. Where no driver
 * runs, it removes the latch that the driver left.
 */

import { connect } from 'node:net';
import { cabinetSocket, isAnswered } from '../../cabinet/address.ts';
import { latchFile, readLatch, writeLatch } from '../../cabinet/file-latch.ts';
import { hearLines } from '../../cabinet/lines.ts';
import { clearWord, lineOf, readLineFromDriver } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { readDistrict } from '../../runtime/files/district-file.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { latchFolder } from '../../runtime/files/state-folder.ts';
import { assertUnlimited, namedKeyring } from '../../runtime/keys/keyring.ts';
import type { Keyring } from '../../transport/keyring.ts';
import { chosenIntersections } from '../options/chosen-intersections.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import { districtArgument, keyFileOption } from '../options/options.ts';

/** How long the driver may take to answer. In milliseconds. */
const ANSWER_MS_MAX = 5_000;

interface Options {
  readonly socket?: string;
  readonly latch?: string;
  readonly keyFile?: string;
  readonly json?: true;
}

/** The result, as printed with `--json`. */
interface ClearResult {
  readonly intersection: string;
  /** Whether a driver runs and has answered. */
  readonly isRunning: boolean;
  /** Why the intersection was latched; null if it was not. */
  readonly reason: string | null;
  readonly isCleared: boolean;
  /** Why it stays latched. */
  readonly refused?: string;
}

export const clearCommand: DocumentedCommand = new DocumentedCommand('clear')
  .argument('<intersection>', 'which intersection')
  .addArgument(districtArgument())
  .option('--socket <path>', 'Unix socket of the lamp driver (default: that of the intersection)')
  .option('--latch <dir>', 'folder of the latch, if no driver runs (default: in the state folder)')
  .addOption(keyFileOption())
  .option('--json', 'print one JSON object')
  .document({
    notes: [
      'Look at the lamps first, and repair what is wrong: an intersection is latched to flashing when conflicting lamps were lit, or when lamps did not do what they were told. After the latch is cleared the driver shows steady red, then follows its nodes again. It refuses while it still sees the fault.',
      'A driver that was started with `--key-file` obeys operators only: name their key with `--key-file`, or give it by standard input: `--key-file - < town.operator.key`.',
    ],
    examples: [
      {
        does: 'Clear the latch of a3',
        run: 'greenwave clear a3',
        prints: 'a3 is not latched: nothing to clear.',
      },
    ],
    exits: {
      0: 'cleared, or nothing was latched',
      1: 'refused, or the driver did not answer',
    },
  })
  .action(async (id: string, file: string, options: Options) => {
    const result = await clear(id, file, options);
    process.stdout.write(`${options.json ? JSON.stringify(result) : textOf(result)}\n`);
    if (result.refused !== undefined) process.exitCode = 1;
  });

/** Asks the driver to clear the latch, or removes the latch where no driver runs. */
export const clear = async (id: string, file: string, options: Options): Promise<ClearResult> => {
  const district = readDistrict(file);
  chosenIntersections(file, district, [id]);
  const path = options.socket ?? cabinetSocket(district, id);
  const keyring = namedKeyring(district.name, options);
  assertUnlimited(keyring, options);
  if (await isAnswered(path)) return askDriver(path, id, keyring);
  const kept = latchFile(options.latch ?? latchFolder(district), id);
  const reason = await readLatch(kept);
  if (reason === undefined) {
    const looked = `no lamp driver of ${id} answers at ${path}, and there is no latch ${kept}`;
    throw new OperatorError(`${looked}; say --socket or --latch as the driver was told`);
  }
  const common = { intersection: id, isRunning: false, reason };
  return writeLatch(kept, undefined).then(
    () => ({ ...common, isCleared: true }),
    ({ message }: Error) => {
      const refused = `${kept} cannot be removed: ${message}`;
      return { ...common, isCleared: false, refused };
    },
  );
};

const askDriver = (path: string, intersection: string, keyring?: Keyring): Promise<ClearResult> =>
  new Promise((resolve) => {
    const socket = connect({ path });
    const end = (what: Omit<ClearResult, 'intersection' | 'isRunning'>) => {
      socket.destroy();
      resolve({ intersection, isRunning: true, ...what });
    };
    const fail = (refused: string) => end({ reason: null, isCleared: false, refused });
    const remedy = 'its process may be stopped; start it anew, and clear again';
    socket.setTimeout(ANSWER_MS_MAX, () => fail(`the lamp driver does not answer; ${remedy}`));
    socket.on('error', ({ message }) => fail(`the lamp driver does not answer: ${message}`));
    socket.on('close', () => fail('the lamp driver hung up'));
    hearLines(socket, (text) => {
      const line = readLineFromDriver(text);
      if (line?.type === 'lamps.refused') fail(line.reason);
      if (line?.type === 'lamps.prove') {
        if (!keyring?.isOperator) fail('this takes the operator’s key: name it with --key-file');
        else prove(keyring.signed(clearWord(intersection, line.nonce)));
      }
      if (line?.type !== 'lamps.cleared') return;
      const { reason = null, refused } = line;
      const isCleared = reason !== null && refused === undefined;
      end({ reason, isCleared, ...(refused !== undefined && { refused }) });
    });
    const prove = (proof: string) =>
      socket.write(lineOf({ type: 'lamps.clear', intersection, proof }));
    socket.write(lineOf({ type: 'lamps.clear', intersection }));
  });

const textOf = ({ intersection, isRunning, reason, isCleared, refused }: ClearResult): string => {
  const was = reason === null ? [] : [`${intersection} was latched to flashing: ${reason}`];
  if (refused !== undefined) return [...was, `It is not cleared: ${refused}`].join('\n');
  if (!isCleared) return `${intersection} is not latched: nothing to clear.`;
  const next = isRunning
    ? 'Cleared: it shows steady red now, then follows its nodes again.'
    : 'Cleared: no lamp driver runs; it begins with steady red when it is started.';
  return [...was, next].join('\n');
};
