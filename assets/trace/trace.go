// Writes the messages of a 6.5840 (6.824) Raft as traces for `granary-tui judge`, one file for each test.
// Your own code is not touched. In the folder src:
//
//	granary-tui judge --go-file > labrpc/trace.go
//	perl -pi -e 's/^(func (\((e|rn|svc) \S+ )?)(Call|dispatch|DeleteServer|MakeNetwork|MakeService)\(/$1plain$4(/' labrpc/labrpc.go
//	perl -pi -e 's/Make\(ends, (\w+),/Make(labrpc.TraceStart(ends, $1, applyCh), $1,/; s/range applyCh \{$/$& labrpc.TraceApply(applyCh, m)/' raft1/server.go
//
// Before 2025 the last file is raft/config.go. The first edit renames five functions of the network, and this file wraps
// them. The second tells it which server is which. Traces are written only if RAFT_TRACE names a folder.

package labrpc

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A longer list is written as its length.
const tracedListMax = 20

// A tracedServer is one server from its start to its crash. Its goroutines may run on after that; they are not traced.
type tracedServer struct {
	number  int
	file    *os.File
	crashed bool
}

// A tracedLink is one server's end of its connection to another.
type tracedLink struct {
	from *tracedServer
	to   int
}

var tracer struct {
	sync.Mutex
	file     *os.File // of the test that is running
	tests    int
	lastID   int64
	newest   *tracedServer
	running  map[int]*tracedServer
	links    sync.Map // *ClientEnd to tracedLink
	services sync.Map // *Service or apply channel to *tracedServer
}

// MakeNetwork begins a test's trace. Since 2026 each server is a process of its own, which joins the trace here.
func MakeNetwork() *Network {
	tracer.Lock()
	defer tracer.Unlock()
	tracer.running = map[int]*tracedServer{}
	if folder := os.Getenv("RAFT_TRACE"); folder != "" {
		if test := runningTest(); test != "" {
			tracer.tests++
			os.MkdirAll(folder, 0777)
			os.Setenv("RAFT_TRACE_FILE", filepath.Join(folder, fmt.Sprintf("%s-%d-%d.log", test, os.Getpid(), tracer.tests)))
		} else {
			tracer.lastID = int64(os.Getpid()) * 1000000
		}
		file, err := os.OpenFile(os.Getenv("RAFT_TRACE_FILE"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0666)
		if err != nil {
			log.Fatalf("RAFT_TRACE: %v", err)
		}
		tracer.file = file
	}
	return plainMakeNetwork()
}

// runningTest is the name of the test function that is among the callers, if there is one.
func runningTest() (name string) {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if at := strings.LastIndex(frame.Function, ".Test"); at >= 0 {
			name = frame.Function[at+1:]
		}
	}
	return name
}

// TraceStart is called as a server is made, and returns its ends unchanged.
func TraceStart(ends []*ClientEnd, number int, applyCh interface{}) []*ClientEnd {
	tracer.Lock()
	defer tracer.Unlock()
	if tracer.file == nil {
		return ends
	}
	if old := tracer.running[number]; old != nil {
		old.crashed = true
	}
	server := &tracedServer{number: number, file: tracer.file}
	tracer.newest, tracer.running[number] = server, server
	tracer.services.Store(applyCh, server)
	for to, end := range ends {
		tracer.links.Store(end, tracedLink{server, to})
	}
	writeTraced(server.file, "start", fmt.Sprintf(`"node":%d`, number))
	return ends
}

// MakeService is called right after the server that it serves was made.
func MakeService(receiver interface{}) *Service {
	service := plainMakeService(receiver)
	tracer.Lock()
	defer tracer.Unlock()
	if tracer.newest != nil {
		tracer.services.Store(service, tracer.newest)
	}
	return service
}

// DeleteServer is how the tester crashes a server. Its name is its number, or ends with it.
func (rn *Network) DeleteServer(name interface{}) {
	rn.plainDeleteServer(name)
	tracer.Lock()
	defer tracer.Unlock()
	text := fmt.Sprint(name)
	number, _ := strconv.Atoi(text[strings.LastIndex(text, "-")+1:])
	server := tracer.running[number]
	isElsewhere := server == nil && strings.Contains(text, "-") && tracer.file != nil
	if isElsewhere || server != nil && !server.crashed {
		writeTraced(tracer.file, "crash", fmt.Sprintf(`"node":%d`, number))
	}
	if server != nil {
		server.crashed = true
	}
}

// Call passes the sender and the id of a request to its handler behind the name of the method.
func (e *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	known, isTraced := tracer.links.Load(e)
	if !isTraced {
		return e.plainCall(method, args, reply)
	}
	from, to := known.(tracedLink).from, known.(tracedLink).to
	tracer.Lock()
	tracer.lastID++
	id := tracer.lastID
	tracer.Unlock()
	if !from.message("send", from.number, to, tracedFields(args, tracedObject{"type": method, "msg_id": id})) {
		return e.plainCall(method, args, reply)
	}
	ok := e.plainCall(fmt.Sprintf("%s %d %d", method, from.number, id), args, reply)
	if ok {
		from.message("recv", to, from.number, tracedObject{"in_reply_to": id})
	}
	return ok
}

func (svc *Service) dispatch(tagged string, request reqMsg) replyMsg {
	var method string
	var from int
	var id int64
	fmt.Sscan(tagged, &method, &from, &id)
	known, isTraced := tracer.services.Load(svc)
	handler, exists := svc.methods[method]
	if id == 0 || !isTraced || !exists {
		return svc.plaindispatch(method, request)
	}
	server := known.(*tracedServer)
	server.message("recv", from, server.number, tracedObject{"msg_id": id})
	result := svc.plaindispatch(method, request)
	reply := reflect.New(handler.Type.In(2).Elem()).Interface()
	gob.NewDecoder(bytes.NewReader(result.reply)).Decode(reply)
	server.message("send", server.number, from, tracedFields(reply, tracedObject{"in_reply_to": id}))
	return result
}

// TraceApply is called with each ApplyMsg that the tester takes from a channel.
func TraceApply(applyCh interface{}, message interface{}) {
	known, isTraced := tracer.services.Load(applyCh)
	field := reflect.ValueOf(message).FieldByName
	if isTraced && field("CommandValid").Bool() {
		server := known.(*tracedServer)
		command := tracedJSON(field("Command").Interface())
		server.write("apply", fmt.Sprintf(`"node":%d,"index":%d,"command":%s`, server.number, field("CommandIndex").Int(), command))
	}
}

type tracedObject = map[string]interface{}

// tracedFields adds the exported fields of a struct to an object.
func tracedFields(value interface{}, object tracedObject) tracedObject {
	fields := reflect.Indirect(reflect.ValueOf(value))
	for i := 0; fields.Kind() == reflect.Struct && i < fields.NumField(); i++ {
		field, declared := reflect.Indirect(fields.Field(i)), fields.Type().Field(i)
		switch {
		case declared.PkgPath != "" || !field.IsValid():
		case field.Kind() == reflect.Struct && declared.Anonymous:
			tracedFields(field.Interface(), object)
		case field.Kind() == reflect.Struct:
			object[declared.Name] = tracedFields(field.Interface(), tracedObject{})
		case field.Kind() == reflect.Slice && (field.Len() > tracedListMax || field.Type().Elem().Kind() == reflect.Uint8):
			object[declared.Name] = field.Len()
		default:
			object[declared.Name] = tracedJSON(field.Interface())
		}
	}
	return object
}

// tracedJSON is a value as JSON; one that JSON cannot hold becomes text.
func tracedJSON(value interface{}) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		text, _ = json.Marshal(fmt.Sprint(value))
	}
	return text
}

func (server *tracedServer) message(event string, from, to int, body tracedObject) bool {
	return server.write(event, fmt.Sprintf(`"src":%d,"dest":%d,"body":%s`, from, to, tracedJSON(body)))
}

// write tells whether the server is still up; if not, nothing is written.
func (server *tracedServer) write(event, fields string) bool {
	tracer.Lock()
	defer tracer.Unlock()
	if !server.crashed {
		writeTraced(server.file, event, fields)
	}
	return !server.crashed
}

// One write to a file that is open for appending keeps the lines of all processes whole and in order.
func writeTraced(file *os.File, event, fields string) {
	fmt.Fprintf(file, "{\"raft\":%q,%s,\"ms\":%d}\n", event, fields, time.Now().UnixNano()/1000000)
}
