import type { PluginOption } from "vite";
import { VitePWA } from "vite-plugin-pwa";
import packageJson from "../../package.json" with { type: "json" };

/**
 * Generates the web app manifest and a service worker that precaches the whole app on the first visit. All URLs are relative, so the app
 * can be served from any path. The app registers the service worker itself, and decides when to activate an update.
 */
export function offline(): PluginOption {
  return VitePWA({
    strategies: "generateSW",
    registerType: "prompt",
    injectRegister: false,
    includeAssets: [],
    manifest: {
      name: "Lightcone",
      short_name: "Lightcone",
      description: packageJson.description,
      start_url: "./",
      scope: "./",
      display: "standalone",
      background_color: "#fcfbf8",
      theme_color: "#fcfbf8",
      icons: [
        { src: "icon.svg", sizes: "any", type: "image/svg+xml" },
        { src: "icon-192.png", sizes: "192x192", type: "image/png" },
        { src: "icon-512.png", sizes: "512x512", type: "image/png" },
        { src: "icon-maskable-512.png", sizes: "512x512", type: "image/png", purpose: "maskable" },
      ],
    },
    workbox: {
      // One pattern, because Workbox warns about one without a match, and a build may have no thumbnails.
      globPatterns: ["{**/*.{js,css,html,json,woff2},assets/*.{svg,png}}"],
      maximumFileSizeToCacheInBytes: 8_000_000,
      // Serve the app for any query string, but do not intercept navigation to other files in the same folder.
      navigateFallback: null,
      ignoreURLParametersMatching: [/./],
      cleanupOutdatedCaches: true,
      // Control the page from the first visit on. Updates still wait for the app (`registerType`).
      clientsClaim: true,
      inlineWorkboxRuntime: true,
    },
  });
}

/** The packages that Workbox inlines into the service worker. */
export const SERVICE_WORKER_PACKAGES = [
  "workbox-core",
  "workbox-precaching",
  "workbox-routing",
  "workbox-strategies",
];
