/** Runs the `greenwave lamps` command on its own, reporting errors as the main program does. */
import { lampsCommand } from '../../cli/commands/lamps.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

try {
  await lampsCommand.parseAsync(process.argv.slice(2), { from: 'user' });
} catch (error) {
  if (!(error instanceof OperatorError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
