/** The version of Greenwave. */
export const VERSION = '0.9.0';
