package main

import (
	"compress/gzip"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/fcgi"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

func serve(port, protocol string, secure bool) {
	listening := net.ListenConfig{Control: func(_, _ string, socket syscall.RawConn) error {
		return socket.Control(func(fd uintptr) { unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1) })
	}}
	listener := must(listening.Listen(context.Background(), "tcp", "127.0.0.1:"+port))
	file := filepath.Join(directory, "server.pem")
	config := &tls.Config{Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(file, file))}}
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	fmt.Println("listening")

	if protocol == "fastcgi" {
		go fcgi.Serve(listener, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
			// Unlike net/http, this server does not recover from an aborted handler.
			defer func() { recover() }()
			handleHTTP(response, request)
		}))
		<-terminated
		return
	}
	if protocol == "grpc" {
		options := []grpc.ServerOption{grpc.ForceServerCodec(plainCodec{}), grpc.UnknownServiceHandler(handleGRPC)}
		if secure {
			options = append(options, grpc.Creds(credentials.NewTLS(config)))
		}
		server := grpc.NewServer(options...)
		go server.Serve(listener)
		<-terminated
		server.GracefulStop()
		return
	}
	server := &http.Server{Handler: http.HandlerFunc(handleHTTP), Protocols: protocols(protocol)}
	if secure {
		server.TLSConfig = config
		go server.ServeTLS(listener, "", "")
	} else {
		go server.Serve(listener)
	}
	<-terminated
	server.Shutdown(context.Background())
}

func protocols(name string) *http.Protocols {
	result := new(http.Protocols)
	result.SetHTTP1(name == "h1")
	result.SetHTTP2(name == "h2")
	result.SetUnencryptedHTTP2(name == "h2")
	return result
}

func handleHTTP(response http.ResponseWriter, request *http.Request) {
	c := call{request.URL.Query()}
	var received digest
	c.sleep("stallMs")
	buffer := make([]byte, c.number("buffer"))
	for !c.has("earlyAfter") || received.bytes < c.number("earlyAfter") {
		count, err := request.Body.Read(buffer)
		received.add(buffer[:count])
		if err == io.EOF {
			break
		} else if err != nil {
			panic(http.ErrAbortHandler)
		}
	}
	c.sleep("delayMs")
	header := response.Header()
	header.Set("Content-Type", c.Get("type"))
	header.Set("X-Received", received.String())
	header.Set("X-Note", c.Get("note"))
	if c.has("watch") {
		header.Set("X-Accel-Buffering", "no")
	}
	var body io.Writer = response
	if c.has("gzip") && strings.Contains(request.Header.Get("Accept-Encoding"), "gzip") {
		header.Set("Content-Encoding", "gzip")
		compressor := must(gzip.NewWriterLevel(response, gzip.HuffmanOnly))
		defer compressor.Close()
		body = compressor
	} else if c.has("sized") {
		header.Set("Content-Length", c.Get("size"))
	}
	response.WriteHeader(c.number("status"))
	c.send("size", "chunk", "gapMs", func(chunk []byte) error {
		if _, err := body.Write(chunk); err != nil {
			return err
		}
		return http.NewResponseController(response).Flush()
	})
}

func handleGRPC(_ any, stream grpc.ServerStream) error {
	c := parseCall(metadata.ValueFromIncomingContext(stream.Context(), "x-call")[0])
	var received digest
	c.sleep("stallMs")
	for !c.has("earlyAfter") || received.bytes < c.number("earlyAfter") {
		var message []byte
		if err := stream.RecvMsg(&message); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		received.add(message)
	}
	c.sleep("delayMs")
	stream.SetTrailer(metadata.Pairs("x-received", received.String()))
	if err := c.send("size", "chunk", "gapMs", func(chunk []byte) error { return stream.SendMsg(chunk) }); err != nil {
		return err
	}
	return status.Error(codes.Code(c.number("status")), c.Get("note"))
}
