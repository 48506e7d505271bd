package main

import (
	"strconv"

	. "example.com/others/claim"
	"github.com/hashicorp/raft"
)

// It reports how the node answers the pre-votes of its own leader, which sends them after it has stepped down.
type observedTransport struct {
	*raft.NetworkTransport
	calls chan raft.RPC
}

func (t observedTransport) Consumer() <-chan raft.RPC { return t.calls }

func (t observedTransport) forwardTo(node *raft.Raft) {
	for call := range t.NetworkTransport.Consumer() {
		request, isPreVote := call.Command.(*raft.RequestPreVoteRequest)
		if !isPreVote {
			t.calls <- call
			continue
		}
		replies := make(chan raft.RPCResponse, 1)
		t.calls <- raft.RPC{Command: request, RespChan: replies}
		reply := <-replies
		response := reply.Response.(*raft.RequestPreVoteResponse)
		_, leader := node.LeaderWithID()
		term := Must(strconv.ParseUint(node.Stats()["term"], 10, 64))
		// A request that was delayed has an old term, and is rightly refused.
		if string(leader) == string(request.ID) && request.Term > term {
			Say("pre-vote", response.Granted)
		}
		call.RespChan <- reply
	}
}
