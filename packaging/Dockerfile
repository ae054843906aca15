# A minimal image that runs the static milepost binary as an unprivileged user.
#   docker build -f packaging/Dockerfile --build-arg COMMIT=$(git rev-parse --short=12 HEAD) -t milepost .
# User 65532 owns /var/lib/milepost, and must also own any host directory mounted there:
#   chown -R 65532:65532 DIR
FROM golang:1.26 AS build
ARG COMMIT=
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags "-s -w -buildid= -X github.com/milepost-log/milepost/node/client.commit=$COMMIT" -o /out/milepost ./cmd/milepost \
 && go run ./cmd/checker /out/checker.html \
 && install -d -o 65532 -g 65532 -m 0700 /out/var/lib/milepost && install -d -m 1777 /out/tmp

FROM scratch
COPY --from=build /out /
USER 65532:65532
WORKDIR /var/lib/milepost
ENV MILEPOST_CONFIG=/var/lib/milepost/cluster.toml
VOLUME /var/lib/milepost
EXPOSE 7401
STOPSIGNAL SIGTERM
# Check liveness only, because restarting the container cannot restore a lost quorum.
HEALTHCHECK --start-period=60s --interval=30s --timeout=10s CMD ["/milepost", "node", "health"]
ENTRYPOINT ["/milepost"]
CMD ["node", "run", "--log-json"]
