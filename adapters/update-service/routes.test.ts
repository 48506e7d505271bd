import type { Router } from "express";
import { expect, test } from "vitest";
import { adminApi, importRoutes } from "./index.js";
import type { OperatorPort } from "./port.js";
import { ROUTES } from "./testing/routes.js";

const requestsOf = ({ stack }: Router): string[] =>
  stack.flatMap(({ route }) => {
    if (route === undefined) throw new Error("a nested router would hide its routes");
    return route.stack.map(({ method }) => `${method.toUpperCase()} ${route.path}`);
  });

test("the manual's table has each route below /api, and no other", () => {
  // No request is made, so nothing asks the port.
  const port = {} as OperatorPort;
  const real = [adminApi(port), importRoutes(port, undefined)].flatMap(requestsOf);
  const listed = Object.values(ROUTES)
    .flat()
    .flatMap(([methods, path]) => methods.split(" ").map((method) => `${method} ${path}`));
  expect(listed.sort()).toEqual(real.sort());
});
