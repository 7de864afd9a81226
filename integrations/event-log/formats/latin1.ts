/** A character for each byte, for headers. The page has no `Buffer`. */
export const latin1Of = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
