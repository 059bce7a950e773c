// Package dns replaces cert-manager's DNS-01 solver, which the tests do not use
// and whose cloud SDKs would take most of the build time.
package dns

import (
	"context"
	"errors"

	cmacme "github.com/cert-manager/cert-manager/pkg/apis/acme/v1"
	v1 "github.com/cert-manager/cert-manager/pkg/apis/certmanager/v1"
	"github.com/cert-manager/cert-manager/pkg/controller"
)

var errUnsupported = errors.New("this build has no DNS-01 solver")

type Solver struct{}

func NewSolver(*controller.Context) (*Solver, error) { return &Solver{}, nil }

func (*Solver) Present(context.Context, v1.GenericIssuer, *cmacme.Challenge) error {
	return errUnsupported
}

func (*Solver) Check(context.Context, v1.GenericIssuer, *cmacme.Challenge) error {
	return errUnsupported
}

func (*Solver) CleanUp(context.Context, *cmacme.Challenge) error { return nil }
