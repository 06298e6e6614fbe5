// Benchmarks a JetStream cluster with the workload of `caucus load --scenario send`: 16 streams with three
// replicas, 256 messages of 100 bytes in flight. Prints JSON.
//
// Usage: jetstream PORT SECONDS SERVER_PID...
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const (
	streams = 16
	window  = 256
	tickUs  = 10000 // the unit of CPU times in /proc
)

var body = bytes.Repeat([]byte("x"), 100)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func serverCPUUs(pids []string) (sum int) {
	for _, pid := range pids {
		_, rest, _ := bytes.Cut(must(os.ReadFile("/proc/"+pid+"/stat")), []byte(") "))
		for _, ticks := range bytes.Fields(rest)[11:13] {
			sum += must(strconv.Atoi(string(ticks))) * tickUs
		}
	}
	return sum
}

// createStream retries for a minute, because the servers first have to elect leaders.
func createStream(client jetstream.JetStream, name string) {
	config := jetstream.StreamConfig{Name: name, Storage: jetstream.FileStorage, Replicas: 3}
	for end := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		_, err := client.CreateStream(context.Background(), config)
		if err == nil {
			_, err = client.Publish(context.Background(), name, body)
		}
		if err == nil {
			return
		}
		if time.Now().After(end) {
			log.Fatal(err)
		}
	}
}

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: jetstream PORT SECONDS SERVER_PID...")
	}
	port, duration, pids := os.Args[1], must(time.ParseDuration(os.Args[2]+"s")), os.Args[3:]
	connection := must(nats.Connect("127.0.0.1:" + port))
	defer connection.Close()

	// Each acknowledgement frees its stream's place in the window, as in `caucus load`.
	free := make(chan string, window)
	client := must(jetstream.New(connection,
		jetstream.WithPublishAsyncTimeout(30*time.Second),
		jetstream.WithPublishAsyncErrHandler(func(_ jetstream.JetStream, _ *nats.Msg, err error) { log.Fatal(err) }),
		jetstream.WithPublishAsyncAckHandler(func(_ jetstream.JetStream, message *nats.Msg, _ *jetstream.PubAck) {
			free <- message.Subject
		})))
	for i := range window {
		name := fmt.Sprint("s", i%streams)
		if i < streams {
			createStream(client, name)
		}
		free <- name
	}

	sends, cpu, began := 0, serverCPUUs(pids), time.Now()
	for ; time.Since(began) < duration; sends++ {
		must(client.PublishAsync(<-free, body))
	}
	for range window {
		<-free
	}
	fmt.Println(string(must(json.Marshal(map[string]any{
		"acks_per_s": float64(sends) / time.Since(began).Seconds(),
		"server":     map[string]any{"cpu_us_per_unit": float64(serverCPUUs(pids)-cpu) / float64(sends)},
	}))))
}
