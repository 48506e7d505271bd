/** What `orrery check -h` prints. */
export const SHORT_HELP = `Usage: orrery check [options] [folder | scenarios...]

Runs your servers with many seeds and faults, and says what broke and why.

What to check:
  folder               a project; the check finds its start file and requests
  --procfile <file>    each entry of a Procfile, on a host of its own
  --compose <file>     each container of a Compose file, on a host of its own
  --manifests <file>   Kubernetes pods, while each node is drained and rebooted
  node.bu              a Butane config: three hosts with its containers
  --program <file>     three copies of a program, beside etcd
  --go-test <package>  Go tests, with seeded goroutines and simulated time
  scenarios            files that describe a cluster; see 'orrery run --list'
  --options <file>     read options from a YAML file
  --prepare <command>  run this once before the server, such as a migration

What must hold:
  --ports <list>       where the built-in client writes, such as 8001,8002
  --write <request>    how it stores a value: HTTP, or a Redis command
  --read <request>     how it reads the value back
  --login <user:pass>  an account, if the service has no sign-up
  --client <file>      or a module that does both, for SQL or other protocols
  --step <request>     a request to interrupt at each of its SQL statements
  --view <request>     a request that reads the result of the steps
  --properties <file>  a module with properties of your own

How long, and what to keep:
  --for <time>         search this long, such as 2m (default: 100 seeds)
  -o, --out <folder>   write the log and the hosts' files of a failure
  --failures <folder>  keep each failure, and run those first next time

Examples:
  orrery check .
  orrery check --procfile sample:server --ports 5000 \\
    --write 'PUT /{key} {value}' --read 'GET /{key}'
  orrery check --options orrery.yaml --for 5m --out failure

'orrery check --help' lists all options.
`;
