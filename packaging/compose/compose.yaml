# The example cluster in containers: three members whose nodes vote, and an insurer whose node cosigns.
#
#   docker compose -f packaging/compose/compose.yaml run --rm found     once: create keys, genesis and policy
#   docker compose -f packaging/compose/compose.yaml up -d
#   docker compose -f packaging/compose/compose.yaml run --rm tool cluster status --as dealer.example/lyon
#
# This example stores all keys in one volume. In production, each member stores its keys on its own machine.
name: milepost

x-milepost: &milepost
  image: milepost
  build:
    context: ../..
    dockerfile: packaging/Dockerfile
  environment:
    MILEPOST_CONFIG: /etc/milepost/cluster.toml
    MILEPOST_DIR: /var/lib/milepost
  volumes:
    - ./cluster.toml:/etc/milepost/cluster.toml:ro
    - state:/var/lib/milepost
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *milepost
  restart: on-failure
  stop_grace_period: 30s

services:
  found:
    <<: *milepost
    profiles: [tools]
    command: ["cluster", "genesis"]
  tool:
    <<: *milepost
    profiles: [tools]
    command: ["--help"]
  lyon:
    <<: *node
    command: ["node", "run", "--node", "lyon", "--log-json"]
    healthcheck: {test: ["CMD", "/milepost", "node", "health", "--node", "lyon"]}
  turin:
    <<: *node
    command: ["node", "run", "--node", "turin", "--log-json"]
    healthcheck: {test: ["CMD", "/milepost", "node", "health", "--node", "turin"]}
  leeds:
    <<: *node
    command: ["node", "run", "--node", "leeds", "--log-json"]
    healthcheck: {test: ["CMD", "/milepost", "node", "health", "--node", "leeds"]}
  mutual:
    <<: *node
    command: ["node", "run", "--node", "mutual", "--log-json"]
    healthcheck: {test: ["CMD", "/milepost", "node", "health", "--node", "mutual"]}

volumes:
  state:
