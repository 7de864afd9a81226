// A hashicorp/raft node for `npm run bench`. The library does not include an executable.
package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const applyTimeout = 10 * time.Second

type options struct {
	Address   string   `json:"address"`
	Addresses []string `json:"addresses"`
	// Directory of the store. If empty, the log and the vote are stored in memory.
	Data string `json:"data"`
}

// A no-op state machine, because only consensus is measured.
type machine struct{}

func (machine) Apply(*raft.Log) interface{}          { return nil }
func (machine) Snapshot() (raft.FSMSnapshot, error)  { return machine{}, nil }
func (machine) Restore(file io.ReadCloser) error     { return file.Close() }
func (machine) Persist(sink raft.SnapshotSink) error { return sink.Close() }
func (machine) Release()                             {}

func start(opts options) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(opts.Address)
	config.Logger = hclog.NewNullLogger()
	transport, err := raft.NewTCPTransport(opts.Address, nil, 3, applyTimeout, io.Discard)
	check(err)
	memory := raft.NewInmemStore()
	var logs raft.LogStore = memory
	var votes raft.StableStore = memory
	if opts.Data != "" {
		check(os.MkdirAll(opts.Data, 0o700))
		store, err := raftboltdb.NewBoltStore(filepath.Join(opts.Data, "raft.db"))
		check(err)
		// Caches recent log entries, as applications of the library usually do.
		logs, err = raft.NewLogCache(512, store)
		check(err)
		votes = store
	}
	snapshots := raft.NewDiscardSnapshotStore()
	hasState, err := raft.HasExistingState(logs, votes, snapshots)
	check(err)
	if !hasState {
		var servers []raft.Server
		for _, address := range opts.Addresses {
			server := raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)}
			servers = append(servers, server)
		}
		initialCluster := raft.Configuration{Servers: servers}
		check(raft.BootstrapCluster(config, logs, votes, snapshots, transport, initialCluster))
	}
	node, err := raft.NewRaft(config, machine{}, logs, votes, snapshots, transport)
	check(err)
	return node
}

func main() {
	var opts options
	check(json.Unmarshal([]byte(os.Args[1]), &opts))
	node := start(opts)
	command := make([]byte, commandBytes)
	commit := func() error { return node.Apply(command, applyTimeout).Error() }
	go func() {
		for isLeader := range node.LeaderCh() {
			// The commit fails if the node has already lost leadership, which needs no report.
			if isLeader && commit() == nil {
				printReport(map[string]string{"kind": "committed"})
			}
		}
	}()
	serveLoadRequests(commit)
}
