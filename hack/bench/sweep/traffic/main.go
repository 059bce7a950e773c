// The clients and the backends of the sweep, in one process.
//
// Usage: sweep-traffic CONTROL_PORT HTTP_PORT HTTP_PORT TLS_PORT FASTCGI_PORT TEXT_FILE PEM_FILE
//
// At the control port, PUT /NAME defines a load, POST /NAME?seconds=S runs it and responds with the result, and
// DELETE /NAME closes its connections. With zero seconds, a load sends one request.
package main

import (
	"bytes"
	"encoding/json"
	"log"
	"net"
	"net/http"
	"os"
	"runtime/debug"
	"strconv"
	"sync"
	"time"
)

const textBytes = 16 << 20

// Every body is a part of this text.
var text []byte

func main() {
	if len(os.Args) != 8 {
		log.Fatal("usage: sweep-traffic CONTROL_PORT HTTP_PORT HTTP_PORT TLS_PORT FASTCGI_PORT TEXT_FILE PEM_FILE")
	}
	debug.SetGCPercent(400)
	page, err := os.ReadFile(os.Args[6])
	if err != nil {
		log.Fatal(err)
	}
	text = bytes.Repeat(page, textBytes/len(page)+1)[:textBytes]
	serveOrigin(listen(os.Args[2]), listen(os.Args[3]), listen(os.Args[4]), listen(os.Args[5]), os.Args[7])
	log.Fatal(http.Serve(listen(os.Args[1]), control()))
}

func listen(port string) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		log.Fatal(err)
	}
	return listener
}

func control() http.Handler {
	var loads sync.Map
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{name}", func(w http.ResponseWriter, r *http.Request) {
		created, err := newLoad(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		loads.Store(r.PathValue("name"), created)
	})
	mux.HandleFunc("POST /{name}", func(w http.ResponseWriter, r *http.Request) {
		found, exists := loads.Load(r.PathValue("name"))
		seconds, err := strconv.ParseFloat(r.FormValue("seconds"), 64)
		if !exists || err != nil {
			http.Error(w, "unknown load, or invalid seconds", http.StatusBadRequest)
			return
		}
		json.NewEncoder(w).Encode(found.(*load).run(time.Duration(seconds * float64(time.Second))))
	})
	mux.HandleFunc("DELETE /{name}", func(w http.ResponseWriter, r *http.Request) {
		if found, exists := loads.LoadAndDelete(r.PathValue("name")); exists {
			found.(*load).close()
		}
	})
	return mux
}
