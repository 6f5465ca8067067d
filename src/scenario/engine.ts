/** The engine version, which is included in every result. Another version may produce a different fingerprint. */
export const ENGINE = "lightcone/0.7.0";
