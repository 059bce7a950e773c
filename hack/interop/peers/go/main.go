// Clients and backends of net/http, quic-go and grpc-go with their default settings. ../../call.ts has the contract.
//
//	peer DIRECTORY client
//	peer DIRECTORY serve PORT PROTOCOL tls|plain
package main

import (
	"fmt"
	"hash/crc32"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

var (
	directory = os.Args[1]
	// The pattern twice, so that every chunk is one slice.
	pattern []byte
)

func main() {
	pattern = must(os.ReadFile(filepath.Join(directory, "pattern")))
	pattern = append(pattern, pattern...)
	if os.Args[2] == "client" {
		runClient()
	} else {
		serve(os.Args[3], os.Args[4], os.Args[5] == "tls")
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type call struct{ url.Values }

func parseCall(query string) call { return call{must(url.ParseQuery(query))} }

func (c call) number(name string) int {
	value, _ := strconv.Atoi(c.Get(name))
	return value
}

func (c call) has(name string) bool { return c.number(name) != 0 }

func (c call) duration(name string) time.Duration {
	return time.Duration(c.number(name)) * time.Millisecond
}

func (c call) sleep(name string) { time.Sleep(c.duration(name)) }

// Passes the pattern to write in chunks, with a pause between them. The arguments name fields of the call.
func (c call) send(size, chunk, gap string, write func([]byte) error) error {
	total, step := c.number(size), c.number(chunk)
	for offset := 0; offset < total; offset += step {
		if offset > 0 {
			c.sleep(gap)
		}
		if err := write(pattern[offset%(len(pattern)/2):][:min(step, total-offset)]); err != nil {
			return err
		}
	}
	return nil
}

type digest struct {
	bytes int
	crc   uint32
}

func (d *digest) add(chunk []byte) {
	d.bytes += len(chunk)
	d.crc = crc32.Update(d.crc, crc32.IEEETable, chunk)
}

func (d digest) String() string { return fmt.Sprintf("%d:%d", d.bytes, d.crc) }

// gRPC messages are plain bytes, so no generated code is needed.
type plainCodec struct{}

func (plainCodec) Name() string                  { return "proto" }
func (plainCodec) Marshal(v any) ([]byte, error) { return v.([]byte), nil }
func (plainCodec) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = append([]byte(nil), data...)
	return nil
}
