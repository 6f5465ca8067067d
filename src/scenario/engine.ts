/**
 * The engine version, which is included in every result. With another version, the same scenario and seed may produce a
 * different fingerprint (the hash of a run's events and history).
 */
export const ENGINE = "lightcone/0.7.0";
