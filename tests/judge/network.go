// The names that trace.go expects of the course's network, so that `.ci/go` can check its types.

package labrpc

import "reflect"

type (
	Network   struct{}
	ClientEnd struct{}
	Service   struct{ methods map[string]reflect.Method }
	reqMsg    struct{}
	replyMsg  struct{ reply []byte }
)

func plainMakeNetwork() *Network                                   { return nil }
func plainMakeService(interface{}) *Service                        { return nil }
func (*Network) plainDeleteServer(interface{})                     {}
func (*ClientEnd) plainCall(string, interface{}, interface{}) bool { return false }
func (*Service) plaindispatch(string, reqMsg) replyMsg             { return replyMsg{} }
