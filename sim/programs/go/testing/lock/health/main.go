// Calls server.mjs. It lies in this module, which has grpc-go already.
package main

import (
	"context"
	"fmt"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
)

func main() {
	connection, _ := grpc.NewClient("server-1:50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
	for _, service := range []string{strings.Repeat("x", 200_000), ""} {
		request := &health.HealthCheckRequest{Service: service}
		reply, err := health.NewHealthClient(connection).Check(context.Background(), request, grpc.WaitForReady(true))
		fmt.Println(reply.GetStatus(), err)
	}
}
