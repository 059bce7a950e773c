package main

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"regexp"
)

const (
	prefixBytes  = 5
	trailersFlag = 0x80
)

var statusOK = regexp.MustCompile(`(?m)^grpc-status: ?0\r$`)

// Returns the only message of a gRPC-Web response, which must end with the status OK.
func grpcWebMessage(body []byte, isText bool) (message []byte, err error) {
	if isText {
		if body, err = decodeSegments(body); err != nil {
			return nil, err
		}
	}
	message, rest, hasMessage := cutFrame(body, 0)
	trailers, rest, hasTrailers := cutFrame(rest, trailersFlag)
	if !hasMessage || !hasTrailers || len(rest) > 0 || !statusOK.Match(trailers) {
		return nil, fmt.Errorf("not one gRPC-Web message with the status 0: %d bytes, ending in %q", len(body), body[max(0, len(body)-100):])
	}
	return message, nil
}

func cutFrame(body []byte, flags byte) (content, rest []byte, found bool) {
	if len(body) < prefixBytes || body[0] != flags {
		return nil, nil, false
	}
	end := prefixBytes + int(binary.BigEndian.Uint32(body[1:]))
	if end > len(body) {
		return nil, nil, false
	}
	return body[prefixBytes:end], body[end:], true
}

// PROTOCOL-WEB.md: each part that the sender flushes may have its own padding.
func decodeSegments(encoded []byte) (decoded []byte, err error) {
	decoded = make([]byte, 0, base64.StdEncoding.DecodedLen(len(encoded)))
	for len(encoded) > 0 && err == nil {
		end := len(encoded)
		if padding := bytes.IndexByte(encoded, '='); padding >= 0 {
			end = min(end, padding-padding%4+4)
		}
		decoded, err = base64.StdEncoding.AppendDecode(decoded, encoded[:end])
		encoded = encoded[end:]
	}
	return decoded, err
}
