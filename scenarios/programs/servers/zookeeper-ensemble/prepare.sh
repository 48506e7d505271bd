# With the default tick of 2 s, few outages would last until an election.
for self in 1 2 3; do
  mkdir data-$self
  echo $self >data-$self/myid
  cat >zoo-$self.cfg <<END
dataDir=data-$self
clientPort=2181
tickTime=500
initLimit=10
syncLimit=4
admin.enableServer=false
server.1=db1:2888:3888
server.2=db2:2888:3888
server.3=db3:2888:3888
END
done
