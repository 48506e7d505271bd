# Three primaries with a third of the slots each, as `valkey-cli --cluster create` leaves them.
for self in 1 2 3; do
  for node in 1 2 3; do
    [ $node = $self ] && flags=myself,master || flags=master
    slots=$(((node - 1) * 16384 / 3))-$((node * 16384 / 3 - 1))
    echo "$(printf %040d $node) 127.0.0.1:700$node@1700$node $flags - 0 0 $node connected $slots"
  done >nodes-$self.conf
  echo "vars currentEpoch 3 lastVoteEpoch 0" >>nodes-$self.conf
done
