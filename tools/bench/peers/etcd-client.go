// Minimal etcd client for `npm run bench`. It makes the same gRPC call as the official client, which
// would require the sources of about a hundred more packages.
package main

import (
	"context"
	"math/rand"
	"os"
	"strconv"

	"google.golang.org/grpc"
)

// Encodes an `etcdserverpb.PutRequest` in the Protocol Buffers format: two length-delimited fields.
func encodePutRequest(key string, value []byte) []byte {
	message := append([]byte{1<<3 | 2, byte(len(key))}, key...)
	message = append(message, 2<<3|2, byte(len(value)&127|128), byte(len(value)>>7))
	return append(message, value...)
}

// A gRPC codec that sends pre-encoded bytes and discards the response.
type rawCodec struct{}

func (rawCodec) Marshal(message interface{}) ([]byte, error) { return message.([]byte), nil }
func (rawCodec) Unmarshal([]byte, interface{}) error         { return nil }
func (rawCodec) Name() string                                { return "proto" }

func main() {
	connection, err := grpc.Dial(os.Args[1], grpc.WithInsecure(), grpc.WithBlock())
	check(err)
	keyCount, err := strconv.Atoi(os.Args[2])
	check(err)
	valueBytes, err := strconv.Atoi(os.Args[3])
	check(err)
	value := make([]byte, valueBytes)
	serveLoadRequests(func() error {
		const method = "/etcdserverpb.KV/Put"
		request := encodePutRequest("plan"+strconv.Itoa(rand.Intn(keyCount)), value)
		return connection.Invoke(context.Background(), method, request, nil, grpc.ForceCodec(rawCodec{}))
	})
}
