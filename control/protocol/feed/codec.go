package feed

import (
	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	_ "google.golang.org/grpc/encoding/proto" // the codec that encodes all others
	"google.golang.org/grpc/mem"
)

// encoded is a ControlMessage that is encoded once and sent to many edges. Its
// bytes must not be modified.
type encoded []byte

// codec is gRPC's protobuf codec, except that it sends encoded messages
// unchanged.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2("proto")} }

func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if message, ok := v.(encoded); ok {
		return mem.BufferSlice{mem.SliceBuffer(message)}, nil
	}
	return c.CodecV2.Marshal(v)
}

// forceCodec returns the option that makes a gRPC server use codec.
func forceCodec() grpc.ServerOption { return grpc.ForceServerCodecV2(newCodec()) }
