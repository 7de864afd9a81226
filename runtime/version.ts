/** The version of Greenwave. */
export const VERSION = '0.11.0';
