// Package gate is a plugin for Traefik that admits one address. pic cannot know that it does.
package gate

import (
	"context"
	"net/http"
	"strings"
)

type Config struct{ Address string }

func CreateConfig() *Config { return &Config{} }

func New(_ context.Context, next http.Handler, config *Config, _ string) (http.Handler, error) {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if !strings.HasPrefix(request.RemoteAddr, config.Address+":") {
			response.WriteHeader(http.StatusForbidden)
			return
		}
		next.ServeHTTP(response, request)
	}), nil
}
