/** What `orrery serve -h` prints. */
export const SHORT_HELP = `Usage: orrery serve [options] <scenario>

Runs a simulated cluster in real time, until ^C. Real clients can connect to
its etcd, fleet and update service on 127.0.0.1. Inject faults with
'orrery ctl', or in a browser.

What to serve:
  scenario          a scenario file, or a name from 'orrery run --list'
  -s, --seed <n>    the random seed (default: 1)
  --faults <ids>    inject only these faults of the seed: 3,7 or 0-4 or none
  --speed <x>       simulated seconds per real second, from 0 to 1000

How to reach it:
  --web             show the cluster in a browser; prints a link
  --port <n>        the port of the first etcd member (default: 2379);
                    each further member adds 10, and 0 picks free ports
  --socket <path>   the control socket for 'orrery ctl'

Output:
  -o, --out <file>  write the log, for 'orrery replay' and 'orrery explain'
  -q, --quiet       print only the addresses

Examples:
  orrery serve update/groups --web
  orrery serve serve-three
  etcdctl --endpoints 127.0.0.1:2379 put greeting hello
  orrery ctl partition n-1 --for 20s

'orrery serve --help' lists all options.
`;
