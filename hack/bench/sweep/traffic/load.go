package main

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	requestTimeout = 20 * time.Second
	// Concurrent requests on one HTTP/2 connection.
	streamsPerConnection = 8
)

// The fields are described in traffic.ts.
type specification struct {
	Clients, Paths                int
	Address, Host, Path, Protocol string
	IsSecure                      bool
	ClientCertificate             string
	Headers                       map[string][]string
	UploadBytes                   int
	Digest                        *struct{ User, Realm, Password string }
	Status, BodyBytes             int
	ContentEncoding               string
}

type response struct {
	Status  int         `json:"status"`
	Headers http.Header `json:"headers"`
	Body    []byte      `json:"body"`
}

type result struct {
	Requests int64 `json:"requests"`
	// The first wrong response ends a run.
	Problem string `json:"problem,omitempty"`
	// The last response of one client.
	Sample response `json:"sample"`
}

type client struct {
	transport *http.Transport
	body      bytes.Buffer
	last      response
	webSocket io.ReadWriteCloser
}

// A closed loop: each client sends its next request when it has read and checked a response.
type load struct {
	specification
	clients []*client
	upload  []byte
	nonce   string
}

// Counts the requests to each address, so that a new load does not begin with the tokens that the last one sent.
var sentTo sync.Map

func newLoad(definition io.Reader) (*load, error) {
	l := &load{}
	if err := json.NewDecoder(definition).Decode(&l.specification); err != nil {
		return nil, err
	}
	// The sweep made the certificate itself, and the server is on the loopback address.
	config := &tls.Config{InsecureSkipVerify: true, ServerName: l.Host}
	if l.ClientCertificate != "" {
		pair, err := tls.X509KeyPair([]byte(l.ClientCertificate), []byte(l.ClientCertificate))
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	l.upload = text[:l.UploadBytes]
	isGRPC := strings.HasPrefix(l.Protocol, "grpc")
	if isGRPC {
		l.upload = grpcMessage(l.upload)
	}
	if l.Protocol == "grpc-web-text" {
		l.upload = base64.StdEncoding.AppendEncode(nil, l.upload)
	}
	isMultiplexed := l.Protocol == "http2" || isGRPC
	var transport *http.Transport
	for index := range l.Clients {
		if !isMultiplexed || index%streamsPerConnection == 0 {
			transport = newTransport(l.Address, isMultiplexed, config.Clone())
		}
		l.clients = append(l.clients, &client{transport: transport})
	}
	return l, nil
}

func newTransport(address string, isMultiplexed bool, config *tls.Config) *http.Transport {
	protocols := new(http.Protocols)
	protocols.SetHTTP1(!isMultiplexed)
	protocols.SetHTTP2(isMultiplexed)
	return &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("tcp", address)
		},
		Protocols:          protocols,
		TLSClientConfig:    config,
		DisableCompression: true,
		MaxConnsPerHost:    1,
	}
}

func (l *load) close() {
	for _, c := range l.clients {
		if c.webSocket != nil {
			c.webSocket.Close()
		}
		c.transport.CloseIdleConnections()
	}
}

func (l *load) run(duration time.Duration) result {
	end := time.Now().Add(duration)
	running, fail := context.WithCancelCause(context.Background())
	defer fail(nil)
	timer := time.AfterFunc(duration+requestTimeout, func() {
		fail(errors.New("no response in time"))
		l.close()
	})
	defer timer.Stop()
	counter, _ := sentTo.LoadOrStore(l.Address, new(atomic.Int64))
	sent := counter.(*atomic.Int64)
	clients := l.clients
	if duration == 0 {
		clients = clients[:1]
	}
	if l.Digest != nil {
		l.fetchNonce(running)
	}
	before := sent.Load()
	var group sync.WaitGroup
	for _, c := range clients {
		group.Go(func() {
			for first := true; running.Err() == nil && (first || time.Now().Before(end)); first = false {
				if err := l.exchange(running, c, int(sent.Add(1))); err != nil {
					fail(err)
				}
			}
		})
	}
	group.Wait()
	outcome := result{Requests: sent.Load() - before, Sample: clients[0].last}
	if err := context.Cause(running); err != nil {
		outcome.Problem = err.Error()
	}
	return outcome
}

func (l *load) request(running context.Context, number int) (*http.Request, error) {
	scheme, method := "http://", http.MethodGet
	if l.IsSecure {
		scheme = "https://"
	}
	if len(l.upload) > 0 {
		method = http.MethodPost
	}
	path := strings.ReplaceAll(l.Path, "{n}", strconv.Itoa(number%l.Paths))
	request, err := http.NewRequestWithContext(running, method, scheme+l.Host+path, bytes.NewReader(l.upload))
	if err != nil {
		return nil, err
	}
	request.Header = browsers[number%len(browsers)].Clone()
	for name, values := range l.Headers {
		if len(values) == 0 {
			request.Header.Del(name)
		} else {
			request.Header.Set(name, values[number%len(values)])
		}
	}
	if l.nonce != "" {
		request.Header.Set("Authorization", l.digest(method, path, number))
	}
	return request, nil
}

func (l *load) send(running context.Context, c *client, number int) (*http.Request, *http.Response, error) {
	request, err := l.request(running, number)
	if err != nil {
		return nil, nil, err
	}
	received, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, nil, err
	}
	c.body.Reset()
	if socket, isUpgraded := received.Body.(io.ReadWriteCloser); isUpgraded {
		c.webSocket = socket
	} else {
		_, err = c.body.ReadFrom(received.Body)
		received.Body.Close()
	}
	c.last = response{received.StatusCode, received.Header, c.body.Bytes()}
	return request, received, err
}

func (l *load) exchange(running context.Context, c *client, number int) error {
	if c.webSocket != nil {
		return c.echo(text[:l.BodyBytes])
	}
	request, received, err := l.send(running, c, number)
	if err != nil {
		return err
	}
	if received.StatusCode != l.Status {
		return fmt.Errorf("status %d instead of %d: %.200s", received.StatusCode, l.Status, c.body.Bytes())
	}
	if encoding := received.Header.Get("Content-Encoding"); encoding != l.ContentEncoding {
		return fmt.Errorf("Content-Encoding %q instead of %q", encoding, l.ContentEncoding)
	}
	// Decoding every body would slow the clients, so the sweep decodes the sample of each run.
	if l.ContentEncoding != "" || c.webSocket != nil || l.BodyBytes < 0 {
		return nil
	}
	body, start := c.body.Bytes(), 0
	if l.Protocol == "grpc" {
		if status := received.Trailer.Get("Grpc-Status"); status != "0" || len(body) < 5 {
			return fmt.Errorf("grpc-status %q with %d bytes", status, len(body))
		}
		body = body[5:]
	}
	if strings.HasPrefix(l.Protocol, "grpc-web") {
		if body, err = grpcWebMessage(body, l.Protocol == "grpc-web-text"); err != nil {
			return err
		}
	}
	if wanted := request.Header.Get("Range"); wanted != "" {
		fmt.Sscanf(wanted, "bytes=%d-", &start)
	}
	if !bytes.Equal(body, text[start:start+l.BodyBytes]) {
		return fmt.Errorf("a wrong body of %d bytes, where %d were expected: %.200s", len(body), l.BodyBytes, body)
	}
	return nil
}

func (c *client) echo(message []byte) error {
	if _, err := c.webSocket.Write(message); err != nil {
		return err
	}
	c.body.Reset()
	if _, err := io.CopyN(&c.body, c.webSocket, int64(len(message))); err != nil {
		return err
	}
	if !bytes.Equal(c.body.Bytes(), message) {
		return errors.New("a WebSocket message came back changed")
	}
	return nil
}

var noncePattern = regexp.MustCompile(`nonce="([^"]+)"`)

// Without a challenge, the requests that follow have no credentials and are reported as wrong.
func (l *load) fetchNonce(running context.Context) {
	l.nonce = ""
	if _, received, err := l.send(running, l.clients[0], 0); err == nil {
		if match := noncePattern.FindStringSubmatch(received.Header.Get("Www-Authenticate")); match != nil {
			l.nonce = match[1]
		}
	}
}

// RFC 7616, section 3.4.
func (l *load) digest(method, path string, number int) string {
	hash := func(parts ...string) string { return fmt.Sprintf("%x", md5.Sum([]byte(strings.Join(parts, ":")))) }
	count := fmt.Sprintf("%08x", number)
	proof := hash(hash(l.Digest.User, l.Digest.Realm, l.Digest.Password), l.nonce, count, "sweep", "auth", hash(method, path))
	return fmt.Sprintf(`Digest username=%q, realm=%q, nonce=%q, uri=%q, qop=auth, nc=%s, cnonce="sweep", response=%q`,
		l.Digest.User, l.Digest.Realm, l.nonce, path, count, proof)
}
