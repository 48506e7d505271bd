import { expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { variablesOfFiles } from "./stores.js";

const { file } = scratch();

test("a login is read from the secret that a variable with _FILE names", () => {
  const source = file("password", "of a mount\n");
  expect(
    variablesOfFiles({
      environment: {
        POSTGRES_PASSWORD_FILE: "/run/secrets/db",
        POSTGRES_USER_FILE: "/run/secrets/user",
        MYSQL_PASSWORD_FILE: "/nowhere",
        KEY_FILE: "/run/secrets/db",
      },
      files: [{ target: "/run/secrets/user", content: "ann" }],
      volumes: [{ type: "bind", source, target: "/run/secrets/db" }],
    }),
  ).toEqual({ POSTGRES_PASSWORD: "of a mount", POSTGRES_USER: "ann" });
});
