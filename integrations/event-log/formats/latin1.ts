/** Decodes file headers as Latin-1. Avoids `Buffer`, which the web UI does not have. */
export const decodeLatin1 = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
