name: Orrery
description: Checks a service with faults in a deterministic simulation, and writes its findings to the job's summary.

inputs:
  folder:
    description: The project, which may have an orrery.yaml. Leave it empty if the arguments name what to check.
    default: .
  arguments:
    description: Further options of `orrery check`, one on each line, as in `--tests sh smoke.sh`. No shell reads them, so they need no quotes.
    default: ""
  junit:
    description: The file for the JUnit report.
    default: orrery.xml

# An expression in `run` would be pasted into the script. So inputs reach the shell only as variables.
runs:
  using: composite
  steps:
    # With the job's own Node, because another one would not load the project's addons.
    - name: Build Orrery
      shell: bash
      run: |
        if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)'; then
          echo "::error::Orrery needs Node 26 or newer. Add actions/setup-node before this step."
          exit 2
        fi
        cd "$GITHUB_ACTION_PATH"
        [ -d node_modules ] || npm ci --include=dev --include=optional --ignore-scripts --no-audit --no-fund
        node bin/make.mjs --program

    - name: Check
      shell: bash
      env:
        INPUT_FOLDER: ${{ inputs.folder }}
        INPUT_ARGUMENTS: ${{ inputs.arguments }}
        INPUT_JUNIT: ${{ inputs.junit }}
      run: |
        words=(--junit "$INPUT_JUNIT")
        while read -r name value; do
          words+=(${name:+"$name"} ${value:+"$value"})
        done <<<"${INPUT_ARGUMENTS//$'\r'/}"
        node "$GITHUB_ACTION_PATH/dist/bin/orrery.js" check "${words[@]}" ${INPUT_FOLDER:+-- "$INPUT_FOLDER"}
