// One node of a cluster of hashicorp/raft, for `npm run bench`: the library has no program of its own.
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
	// The folder of the store. Without it, log and vote are kept in memory.
	Data string `json:"data"`
}

// A state machine that keeps nothing: only agreement is measured.
type machine struct{}

func (machine) Apply(*raft.Log) interface{}          { return nil }
func (machine) Snapshot() (raft.FSMSnapshot, error)  { return machine{}, nil }
func (machine) Restore(file io.ReadCloser) error     { return file.Close() }
func (machine) Persist(sink raft.SnapshotSink) error { return sink.Close() }
func (machine) Release()                             {}

func start(chosen options) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(chosen.Address)
	config.Logger = hclog.NewNullLogger()
	transport, err := raft.NewTCPTransport(chosen.Address, nil, 3, applyTimeout, io.Discard)
	check(err)
	memory := raft.NewInmemStore()
	var logs raft.LogStore = memory
	var votes raft.StableStore = memory
	if chosen.Data != "" {
		check(os.MkdirAll(chosen.Data, 0o700))
		store, err := raftboltdb.NewBoltStore(filepath.Join(chosen.Data, "raft.db"))
		check(err)
		// Programs that use the library read recent entries from this cache, too.
		logs, err = raft.NewLogCache(512, store)
		check(err)
		votes = store
	}
	snapshots := raft.NewDiscardSnapshotStore()
	hasState, err := raft.HasExistingState(logs, votes, snapshots)
	check(err)
	if !hasState {
		var servers []raft.Server
		for _, address := range chosen.Addresses {
			server := raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)}
			servers = append(servers, server)
		}
		founders := raft.Configuration{Servers: servers}
		check(raft.BootstrapCluster(config, logs, votes, snapshots, transport, founders))
	}
	node, err := raft.NewRaft(config, machine{}, logs, votes, snapshots, transport)
	check(err)
	return node
}

func main() {
	var chosen options
	check(json.Unmarshal([]byte(os.Args[1]), &chosen))
	node := start(chosen)
	command := make([]byte, commandBytes)
	commit := func() error { return node.Apply(command, applyTimeout).Error() }
	go func() {
		for isLeader := range node.LeaderCh() {
			// A node that is no leader any more commits nothing, and need not say so.
			if isLeader && commit() == nil {
				tell(map[string]string{"kind": "committed"})
			}
		}
	}()
	obey(commit)
}
