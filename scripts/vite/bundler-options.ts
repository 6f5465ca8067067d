// Rolldown options that several builds share.

/** Omits license comments from the output. */
export const comments = { legal: false };

/** Disables the warning about slow plugins, which the nested build of `virtual:report` would always trigger. */
export const checks = { pluginTimings: false };

/** Marks the engine, Node modules and three libraries as free of side effects, so that their unused modules are dropped. */
export const treeshake = {
  moduleSideEffects: (id: string): boolean =>
    !/^node:|\/node_modules\/(@stdlib|yaml|zod)\/|\/src\/(?!ui\/)/.test(id),
};
