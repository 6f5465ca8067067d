/** Whether the page is a file on this device: a link to it opens nothing on another. */
export const isFile = (): boolean => location.protocol === "file:";
