/** The output streams of a command, behind an interface that tests can replace. */
import { layOutText } from '../../runtime/io/text-layout.ts';

/**
 * Two output channels: one for results such as file contents or JSON lines (`writeResult`), and one
 * for human-readable diagnostics (`writeMessage`).
 */
export interface OutputWriter {
  writeResult(text: string): void;
  writeMessage(text: string): void;
}

export const stdioWriter: OutputWriter = {
  writeResult: (text) => process.stdout.write(text),
  writeMessage: (text) => process.stderr.write(layOutText(text, 'stderr')),
};
