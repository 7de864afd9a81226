// A client of etcd for `npm run bench`. etcd's own client calls gRPC as this one does, but would need
// the sources of a hundred packages more.
package main

import (
	"context"
	"os"

	"google.golang.org/grpc"
)

// An `etcdserverpb.PutRequest` as Protocol Buffers write it: two fields, with their lengths.
func putRequest(key string, value []byte) []byte {
	message := append([]byte{1<<3 | 2, byte(len(key))}, key...)
	message = append(message, 2<<3|2, byte(len(value)&127|128), byte(len(value)>>7))
	return append(message, value...)
}

// Sends the request as it is, and ignores the answer.
type written struct{}

func (written) Marshal(message interface{}) ([]byte, error) { return message.([]byte), nil }
func (written) Unmarshal([]byte, interface{}) error         { return nil }
func (written) Name() string                                { return "proto" }

func main() {
	connection, err := grpc.Dial(os.Args[1], grpc.WithInsecure(), grpc.WithBlock())
	check(err)
	request := putRequest("plan", make([]byte, commandBytes))
	obey(func() error {
		const method = "/etcdserverpb.KV/Put"
		return connection.Invoke(context.Background(), method, request, nil, grpc.ForceCodec(written{}))
	})
}
