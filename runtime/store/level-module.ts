/**
 * Loads classic-level on first use. Its prebuilt binary may not suit the host, which is a fault of
 * the installation and no evidence about any store. Code that classifies the errors of a store
 * therefore calls `loadLevel` outside its `try` block.
 */
import type { ClassicLevel } from 'classic-level';
import { messageOf } from '../../protocol/error-message.ts';
import { OperatorError } from '../files/operator-error.ts';

/** Thrown when the native module of LevelDB cannot be loaded. The systemd units do not restart. */
export class NativeModuleError extends OperatorError {
  override readonly name = 'NativeModuleError';
}

/**
 * Resolves to the class of LevelDB databases.
 *
 * @throws `NativeModuleError` with the cause and a remedy.
 */
export const loadLevel = async (): Promise<typeof ClassicLevel> => {
  try {
    return (await import('classic-level')).ClassicLevel;
  } catch (error) {
    const [cause] = messageOf(error).split('\n');
    throw new NativeModuleError(
      `the native module of LevelDB (classic-level) cannot be loaded on ${process.platform}-${process.arch}: ` +
        `${cause}; no store was changed. If the program is a bundle, keep classic-level external, ` +
        'and install it beside the bundle. Otherwise, install Greenwave again, on a system that meets the ' +
        'requirements in docs/operate/installation.md, or compile ' +
        'the module with `npm rebuild classic-level --build-from-source`',
    );
  }
};
