import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { FLATCAR_APP_ID } from "../../core/operate/update-server/index.js";

const SOURCE = "registry.terraform.io/utilitywarehouse/nebraska";

/** Terraform, or the OpenTofu that ORRERY_TERRAFORM names, with a provider for Nebraska on this machine. It calls no registry. */
export class Terraform {
  /** @param provider - the path of `terraform-provider-nebraska` */
  constructor(
    private readonly folder: string,
    provider: string,
  ) {
    mkdirSync(folder);
    const installation = `provider_installation {\n dev_overrides {\n "${SOURCE}" = "${dirname(provider)}"\n }\n}\n`;
    writeFileSync(join(folder, "cli.tfrc"), installation);
  }

  /** @param content - the configuration, in Terraform's JSON */
  configure(content: object): void {
    const terraform = { required_providers: { nebraska: { source: SOURCE } } };
    writeFileSync(join(this.folder, "main.tf.json"), JSON.stringify({ terraform, ...content }));
  }

  /** Rejects if it fails, or if the plan is not empty. Returns the output. */
  async run(
    command: "apply" | "plan",
    { url, token }: Readonly<Record<"url" | "token", string>>,
  ): Promise<string> {
    const env = {
      PATH: process.env.PATH,
      HOME: this.folder,
      CHECKPOINT_DISABLE: "1",
      TF_CLI_CONFIG_FILE: join(this.folder, "cli.tfrc"),
      NEBRASKA_APPLICATION_ID: FLATCAR_APP_ID,
      NEBRASKA_ENDPOINT: url,
      NEBRASKA_BEARER_TOKEN: token,
    };
    const words = [
      command,
      "-no-color",
      "-input=false",
      command === "plan" ? "-detailed-exitcode" : "-auto-approve",
    ];
    const program = process.env.ORRERY_TERRAFORM ?? "terraform";
    const { stdout } = await promisify(execFile)(program, words, { cwd: this.folder, env }).catch(
      (error) => {
        throw new Error(`${error.message}${error.stdout}`);
      },
    );
    return stdout;
  }
}

/** Refers to the id of a resource, such as `package.new`. */
export const idOf = (resource: string): string => `\${nebraska_${resource}.id}`;
