package main

import (
	"context"
	"fmt"
	"math/rand"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
)

var (
	// Plain gRPC, because etcd's own client repeats requests and resumes watches, which hides mistakes of the server.
	members []*grpc.ClientConn
	// The latest that this process has seen.
	revision atomic.Int64
	// Watches have seen all changes up to this one. Only those are compacted, so every write is seen in the end.
	watched atomic.Int64

	allFrom, allTo = []byte("a"), []byte("z")
)

func startTraffic(names []string) {
	eager := grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: time.Second, Multiplier: 1, MaxDelay: time.Second},
		MinConnectTimeout: 2 * time.Second,
	}
	for _, name := range names {
		member, err := grpc.Dial(name+":2379", grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithConnectParams(eager), grpc.WithInitialWindowSize(1<<20),
			grpc.WithUnaryInterceptor(recordCall), grpc.WithStreamInterceptor(recordStream))
		must(err)
		members = append(members, member)
	}
	go every(600*time.Millisecond, 8*time.Second, readOrWrite)
	go every(6*time.Second, 8*time.Second, watch)
	// Controllers keep their watches open, also while a member is cut off and catches up.
	go every(10*time.Second, 40*time.Second, watch)
	go every(15*time.Second, 20*time.Second, holdLease)
}

// Each piece of work has its own goroutine, so that a member that hangs does not stop the traffic to the others.
func every(meanPause, limit time.Duration, work func(context.Context, *grpc.ClientConn)) {
	for {
		time.Sleep(time.Duration(rand.ExpFloat64() * float64(meanPause)))
		member := members[rand.Intn(len(members))]
		if member.GetState() == connectivity.TransientFailure {
			continue
		}
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), limit)
			defer cancel()
			work(ctx, member)
		}()
	}
}

// No two requests put the same value, so a value that appears proves which request has taken effect.
func put(key []byte, lease int64) *pb.PutRequest {
	return &pb.PutRequest{Key: key, Value: fmt.Appendf(nil, "%x", rand.Int63n(1<<48)), Lease: lease}
}

func putOp(key []byte) *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: put(key, 0)}}
}

// The interceptors report all results, so they are ignored here.
func readOrWrite(ctx context.Context, member *grpc.ClientConn) {
	kv, key := pb.NewKVClient(member), fmt.Appendf(nil, "k%d", rand.Intn(3))
	switch percent := rand.Intn(100); {
	case percent < 25:
		kv.Range(ctx, &pb.RangeRequest{Key: key})
	case percent < 35:
		kv.Range(ctx, &pb.RangeRequest{Key: allFrom, RangeEnd: allTo})
	case percent < 75:
		kv.Put(ctx, put(key, 0))
	case percent < 94:
		isUnchanged := &pb.Compare{Key: key, Target: pb.Compare_MOD, Result: pb.Compare_LESS,
			TargetUnion: &pb.Compare_ModRevision{ModRevision: revision.Load()}}
		kv.Txn(ctx, &pb.TxnRequest{Compare: []*pb.Compare{isUnchanged}, Success: []*pb.RequestOp{putOp(key), putOp([]byte("txn"))}})
	case percent < 98:
		kv.DeleteRange(ctx, &pb.DeleteRangeRequest{Key: key})
	default:
		kv.Compact(ctx, &pb.CompactionRequest{Revision: max(1, watched.Load()-rand.Int63n(40))})
	}
}

// It resumes where the last one has ended, or begins in the future, as it seems to a member that lags.
func watch(ctx context.Context, member *grpc.ClientConn) {
	stream, err := pb.NewWatchClient(member).Watch(ctx)
	if err != nil {
		return
	}
	create := &pb.WatchCreateRequest{Key: []byte{0}, RangeEnd: []byte{0}, StartRevision: watched.Load() + 1}
	resumes := rand.Intn(3) > 0
	if !resumes {
		create.StartRevision = revision.Load() + 1 + rand.Int63n(150)
	}
	stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	for {
		response, err := stream.Recv()
		if err != nil {
			return
		}
		seen := response.CompactRevision
		if events := response.Events; resumes && len(events) > 0 {
			seen = events[len(events)-1].Kv.ModRevision
		}
		watched.Store(max(watched.Load(), seen))
	}
}

// It renews a lease with one key until its time is over, and then lets it expire.
func holdLease(ctx context.Context, member *grpc.ClientConn) {
	leases := pb.NewLeaseClient(member)
	lease, err := leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: 4})
	if err != nil {
		return
	}
	pb.NewKVClient(member).Put(ctx, put(fmt.Appendf(nil, "lease-%x", lease.ID), lease.ID))
	stream, err := leases.LeaseKeepAlive(ctx)
	for err == nil && stream.Send(&pb.LeaseKeepAliveRequest{ID: lease.ID}) == nil {
		if renewed, err := stream.Recv(); err != nil || renewed.TTL <= 0 {
			return
		}
		time.Sleep(1500 * time.Millisecond)
	}
}
