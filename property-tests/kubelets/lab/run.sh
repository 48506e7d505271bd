#!/bin/bash
# run.sh COMMAND… runs a command beside a control plane and two nodes, in namespaces with no route out. All of it ends with the command.
set -euo pipefail
lab=$(cd "$(dirname "$0")" && pwd)
kit=${XDG_CACHE_HOME:-$HOME/.cache}/orrery-kubelets
[ -e "$kit/box.tar" ] || bash "$lab/kit.sh" "$kit"
exec bash "$lab/enclose.sh" "$kit" "$lab/cluster.sh" "$@"
