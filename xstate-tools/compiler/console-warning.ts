/** The only output of this layer: warnings for developers who call the XState tools. */

export const warnDeveloper = (message: string): void => console.warn(`greenwave: ${message}`);
