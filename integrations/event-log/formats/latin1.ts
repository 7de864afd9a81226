/** Decodes file headers as Latin-1. Avoids `Buffer`, which the web UI does not have. */
export const latin1Of = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
