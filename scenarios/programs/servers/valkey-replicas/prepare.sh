# Three primaries with a third of the slots each, and one replica of each: 4 follows 1, 5 follows 2, and 6 follows 3.
for self in 1 2 3 4 5 6; do
  for node in 1 2 3 4 5 6; do
    shard=$(((node - 1) % 3 + 1))
    [ $node = $self ] && myself=myself, || myself=
    if [ $node = $shard ]; then
      state="master - 0 0 $shard connected $(((shard - 1) * 16384 / 3))-$((shard * 16384 / 3 - 1))"
    else
      state="slave $(printf %040d $shard) 0 0 $shard connected"
    fi
    echo "$(printf %040d $node) 127.0.0.1:700$node@1700$node,,shard-id=$(printf a%039d $shard) $myself$state"
  done >nodes-$self.conf
  echo "vars currentEpoch 3 lastVoteEpoch 0" >>nodes-$self.conf
done
