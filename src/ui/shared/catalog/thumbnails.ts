import { thumbnails } from "virtual:thumbnails";

/** Returns the URL of a small image of a gallery scenario's key figure, or undefined if the build has none. */
export function thumbnailUrl(name: string): string | undefined {
  return thumbnails[name];
}
