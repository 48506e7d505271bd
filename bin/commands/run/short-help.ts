/** What `orrery run -h` prints. */
export const SHORT_HELP = `Usage: orrery run [options] [scenario]

Runs one simulation and reports what happened. A seed always gives the same run.
To search many seeds for a failure, use 'orrery check'.

What to run:
  scenario             a scenario file, or the name of a built-in scenario
  --list [group]       list the built-in scenarios, or one group of them
  --procfile <file>    each entry of a Procfile, on a host of its own
  --compose <file>     each container of a Compose file, on a host of its own
  --program <file>     three copies of a program, beside etcd
  --options <file>     read options from the YAML file of a check

Which run:
  -s, --seed <n>       the random seed (default: 1)
  --faults <ids>       inject only these faults of the seed: 3,7 or 0-4 or none
  --failure <file>     repeat a failure that 'orrery check --failures' has kept
  --variant <name>     run this variant of the scenario
  --counterfactual     run the scenario with its safeguards enabled

Output:
  -o, --out <file>     write the log, for 'orrery replay' and 'orrery explain'
  --verbose            print the whole report, not only its first screen
  --json               print the report as JSON
  -q, --quiet          hide the progress

Examples:
  orrery run first-light
  orrery run first-light --seed 42 --out run.orlog && orrery replay run.orlog
  orrery run etcd-855-update-cascade --counterfactual

'orrery run --help' lists all options.
`;
