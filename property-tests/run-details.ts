import * as fc from "fast-check";

/** Runs a property as `fc.assert` does, but resolves with its result even if it is false. */
export async function runDetails<Values>(
  property: fc.Property<Values>,
  { plugins = [], ...parameters }: fc.Parameters<Values>,
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  const collector = () => ({ onAllRunsComplete: resolve });
  // The default plugin is the reporter, which throws.
  await fc.assert(property, {
    ...parameters,
    noDefaultPlugins: true,
    plugins: [...plugins, collector],
  });
  return promise;
}
