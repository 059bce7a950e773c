package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/quic-go/quic-go/http3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

type session struct {
	context context.Context
	close   func()
	run     func(context.Context, *exchange) error
}

type exchange struct {
	call
	body   digest
	result url.Values
}

func runClient() {
	sessions := map[string]*session{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		c := parseCall(lines.Text())
		name := c.Get("session")
		switch c.Get("command") {
		case "open":
			sessions[name] = open(c.Get("protocol"), must(url.Parse(c.Get("origin"))))
		case "close":
			sessions[name].close()
			delete(sessions, name)
		default:
			go sessions[name].perform(c)
		}
	}
}

func open(protocol string, origin *url.URL) *session {
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost"}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(filepath.Join(directory, "ca.pem"))))
	ctx, cancel := context.WithCancel(context.Background())
	switch protocol {
	case "grpc":
		security := insecure.NewCredentials()
		if origin.Scheme == "https" {
			security = credentials.NewTLS(config)
		}
		channel := must(grpc.NewClient("passthrough:///"+origin.Host, grpc.WithTransportCredentials(security)))
		return &session{ctx, func() { cancel(); channel.Close() }, overGRPC(channel)}
	case "h3":
		transport := &http3.Transport{TLSClientConfig: config}
		return &session{ctx, func() { cancel(); transport.Close() }, overHTTP(transport)}
	default:
		transport := http.DefaultTransport.(*http.Transport).Clone()
		transport.TLSClientConfig, transport.Protocols = config, protocols(protocol)
		return &session{ctx, func() { cancel(); transport.CloseIdleConnections() }, overHTTP(transport)}
	}
}

func (s *session) perform(c call) {
	ctx, cancel := context.WithCancel(s.context)
	defer cancel()
	if c.has("deadlineMs") {
		ctx, cancel = context.WithTimeout(ctx, c.duration("deadlineMs"))
		defer cancel()
	}
	e := &exchange{call: c, result: url.Values{"id": {c.Get("id")}}}
	if err := s.run(ctx, e); err != nil {
		e.result.Set("error", err.Error())
	}
	e.result.Set("body", e.body.String())
	fmt.Println(e.result.Encode())
}

// Takes a chunk of the response at the reader's pace. Returns false when the reader cancels.
func (e *exchange) take(chunk []byte) bool {
	isFirst := e.body.bytes == 0
	e.body.add(chunk)
	if isFirst || e.has("watch") {
		fmt.Println("progress=1&id=" + e.Get("id"))
	}
	if isFirst {
		e.sleep("readPauseMs")
	}
	e.sleep("readGapMs")
	return !e.has("cancelAfter") || e.body.bytes < e.number("cancelAfter")
}

func overHTTP(transport http.RoundTripper) func(context.Context, *exchange) error {
	return func(ctx context.Context, e *exchange) error {
		request := must(http.NewRequestWithContext(ctx, "GET", e.Get("url"), nil))
		request.Header.Set("X-Token", e.Get("token"))
		if e.has("upload") {
			// As for a body in memory, the transport may repeat a request that the server has rejected.
			request.GetBody = func() (io.ReadCloser, error) {
				reader, writer := io.Pipe()
				go func() {
					writer.CloseWithError(e.send("upload", "uploadChunk", "uploadGapMs", func(chunk []byte) error {
						_, err := writer.Write(chunk)
						return err
					}))
				}()
				return reader, nil
			}
			request.Method, request.Body = "POST", must(request.GetBody())
			if e.has("sized") {
				request.ContentLength = int64(e.number("upload"))
			} else if e.has("trailer") {
				request.Trailer = http.Header{"X-Sent": {e.Get("upload")}}
			}
		}
		response, err := (&http.Client{Transport: transport}).Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		e.result.Set("status", strconv.Itoa(response.StatusCode))
		e.result.Set("received", response.Header.Get("X-Received"))
		e.result.Set("note", response.Header.Get("X-Note"))
		for buffer := make([]byte, e.number("buffer")); ; {
			count, err := response.Body.Read(buffer)
			if count > 0 && !e.take(buffer[:count]) || err == io.EOF {
				return nil
			} else if err != nil {
				return err
			}
		}
	}
}

func overGRPC(channel *grpc.ClientConn) func(context.Context, *exchange) error {
	return func(ctx context.Context, e *exchange) error {
		ctx = metadata.AppendToOutgoingContext(ctx, "x-backend", e.Get("backend"), "x-call", e.Get("query"), "x-token", e.Get("token"))
		kind := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
		stream, err := channel.NewStream(ctx, kind, e.Get("path"), grpc.ForceCodec(plainCodec{}))
		if err != nil {
			return err
		}
		// RecvMsg reports why a send has failed.
		e.send("upload", "uploadChunk", "uploadGapMs", func(chunk []byte) error { return stream.SendMsg(chunk) })
		stream.CloseSend()
		for {
			var message []byte
			if err = stream.RecvMsg(&message); err != nil {
				break
			} else if !e.take(message) {
				return nil
			}
		}
		if err == io.EOF {
			err = nil
		}
		e.result.Set("status", strconv.Itoa(int(status.Code(err))))
		e.result.Set("note", status.Convert(err).Message())
		e.result.Set("received", strings.Join(stream.Trailer().Get("x-received"), ","))
		return nil
	}
}
