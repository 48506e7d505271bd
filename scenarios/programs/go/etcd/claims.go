package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"reflect"
	"strings"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
)

// These interceptors say all messages in the form that the property etcdHistory reads.

type object = map[string]any

var lastID atomic.Int64

func say(word string, value object) {
	text, err := json.Marshal(value)
	must(err)
	fmt.Printf("say %s %s\n", word, text)
}

func sayRequest(member *grpc.ClientConn, method string, message any) int64 {
	id := lastID.Add(1)
	say("request", object{"id": id, "member": member.Target(), "call": path.Base(method), "message": plain(reflect.ValueOf(message))})
	return id
}

func sayResponse(id int64, message any, err error) error {
	if err != nil {
		say("response", object{"id": id, "error": status.Convert(err).Message()})
		return err
	}
	header := message.(interface{ GetHeader() *pb.ResponseHeader }).GetHeader()
	revision.Store(max(revision.Load(), header.GetRevision()))
	say("response", object{"id": id, "message": plain(reflect.ValueOf(message))})
	return nil
}

func recordCall(ctx context.Context, method string, request, response any, member *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	id := sayRequest(member, method, request)
	return sayResponse(id, response, invoke(ctx, method, request, response, member, options...))
}

func recordStream(ctx context.Context, about *grpc.StreamDesc, member *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := open(ctx, about, member, method, options...)
	return &recorded{ClientStream: stream, member: member, method: method}, err
}

// A stream whose responses belong to its latest request.
type recorded struct {
	grpc.ClientStream
	member *grpc.ClientConn
	method string
	id     int64
}

func (r *recorded) SendMsg(message any) error {
	r.id = sayRequest(r.member, r.method, message)
	return r.ClientStream.SendMsg(message)
}

func (r *recorded) RecvMsg(message any) error {
	return sayResponse(r.id, message, r.ClientStream.RecvMsg(message))
}

// It converts a message by reflection, because the versions of etcd use different libraries for protobuf.
func plain(value reflect.Value) any {
	switch known := value.Interface().(type) {
	case *pb.ResponseHeader:
		return object{"revision": known.Revision}
	case []byte:
		return string(known)
	case bool:
		return known
	case int64:
		if known < 1<<53 {
			return known
		}
	}
	switch value.Kind() {
	case reflect.Slice:
		items := make([]any, value.Len())
		for i := range items {
			items[i] = plain(value.Index(i))
		}
		return items
	case reflect.Pointer:
		return fields(value.Elem())
	}
	return fmt.Sprint(value.Interface())
}

func fields(message reflect.Value) object {
	all := object{}
	for i := range message.NumField() {
		field := message.Field(i)
		if field.IsZero() {
			continue
		}
		tag := message.Type().Field(i).Tag
		if field.Kind() == reflect.Interface {
			choice := field.Elem().Elem()
			field, tag = choice.Field(0), choice.Type().Field(0).Tag
		}
		if _, rest, isField := strings.Cut(tag.Get("protobuf"), "name="); isField {
			name, _, _ := strings.Cut(rest, ",")
			all[name] = plain(field)
		}
	}
	return all
}
