/** Returns whether the app was loaded from a local file, in which case its links do not work on other devices. */
export const isFile = (): boolean => location.protocol === "file:";
