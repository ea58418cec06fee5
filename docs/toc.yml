- name: Contents
  href: README.md
- name: Getting started
  items:
  - name: Dev mode
    href: getting-started/dev-mode.md
  - name: Tutorial
    href: getting-started/tutorial.md
  - name: Installing
    href: getting-started/packages.md
  - name: Guarantees
    href: getting-started/guarantees.md
  - name: Limits
    href: getting-started/limits.md
  - name: Comparison
    href: getting-started/comparison.md
- name: Guides
  items:
  - name: Register and find services
    href: guides/services.md
  - name: Locks
    href: guides/locks.md
  - name: Route through the proxy
    href: guides/proxy.md
  - name: Leader election
    href: guides/elections.md
  - name: The .NET client
    href: guides/client.md
  - name: Health checks
    href: guides/health-checks.md
  - name: Spread work over all processes
    href: guides/shards.md
  - name: Route requests to the leader
    href: guides/leaders.md
  - name: Put a service on the internet
    href: guides/public-site.md
  - name: Scheduled jobs and queues
    href: guides/jobs-and-queues.md
  - name: .NET integrations
    href: guides/integrations.md
  - name: Testing applications
    href: guides/testing-applications.md
  - name: Aspire
    href: guides/aspire.md
  - name: Node and Python
    href: guides/node-and-python.md
  - name: Run any program
    href: guides/run.md
- name: Operations
  items:
  - name: Deployment
    href: operations/deployment.md
  - name: Kubernetes
    href: operations/kubernetes.md
  - name: A secure cluster in five commands
    href: operations/five-commands.md
  - name: The built-in CA
    href: operations/built-in-ca.md
  - name: Security
    href: operations/security.md
  - name: Applications
    href: operations/applications.md
  - name: Kubernetes service accounts
    href: operations/service-accounts.md
  - name: Backups
    href: operations/backups.md
  - name: Sizing
    href: operations/sizing.md
  - name: Running a node
    href: operations/nodes.md
  - name: Membership changes
    href: operations/members.md
  - name: Observability
    href: operations/observability.md
  - name: Web console
    href: operations/console.md
  - name: Timelines
    href: operations/timelines.md
  - name: Tokens, rate limits and the audit log
    href: operations/audit.md
  - name: Partitions
    href: operations/partitions.md
  - name: Zones and regions
    href: operations/sites.md
  - name: Multi-region failover
    href: operations/far-sites.md
  - name: Operating the proxy
    href: operations/proxy-operations.md
  - name: Automatic certificates
    href: operations/certificates.md
  - name: Canary rollouts
    href: operations/rollouts.md
- name: Runbooks
  items:
  - name: Troubleshooting
    href: runbooks/README.md
  - name: Quorum loss
    href: runbooks/lost-majority.md
  - name: Full disk, quota or memory
    href: runbooks/full-disk.md
  - name: Lost root password
    href: runbooks/lost-root-password.md
  - name: A new CA
    href: runbooks/new-authority.md
  - name: A wrong clock
    href: runbooks/wrong-clock.md
- name: Reference
  items:
  - name: Server flags
    href: reference/flags.md
  - name: Proxy flags
    href: reference/proxy-flags.md
  - name: coordctl
    href: reference/coordctl.md
  - name: coordctl commands
    href: reference/commands.md
  - name: Metrics
    href: reference/metrics.md
  - name: .NET client
    href: reference/client.md
  - name: Locks and elections
    href: reference/locks.md
  - name: Services and their leaders
    href: reference/services.md
  - name: Jobs and queues
    href: reference/jobs-and-queues.md
  - name: The clients for Node and Python
    href: reference/node-and-python.md
  - name: Commands under a lock in Node
    href: reference/node-commands.md
  - name: HTTP and gRPC API
    href: reference/http-api.md
  - name: HTTP requests and responses
    href: reference/http-fields.md
  - name: Session protocol
    href: reference/sessions.md
  - name: Orleans
    href: reference/orleans.md
  - name: Proxy
    href: reference/proxy.md
  - name: Proxy access rules
    href: reference/proxy-access.md
  - name: Checking routes
    href: reference/proxy-routes.md
  - name: How callers choose instances
    href: reference/instance-choice.md
  - name: DNS
    href: reference/dns.md
  - name: Registry cache and lists
    href: reference/discovery.md
  - name: Consul's API
    href: reference/consul.md
  - name: etcd's v2 API
    href: reference/v2-api.md
  - name: etcd's proxies
    href: reference/etcd-proxies.md
  - name: Keys in the store
    href: reference/registry-layout.md
  - name: Benchmarks
    href: reference/benchmarks.md
  - name: Releases
    href: reference/releases.md
- name: Internals
  items:
  - name: Architecture
    href: architecture.md
  - name: Decisions
    href: adr/README.md
  - name: The life of a put
    href: internals/life-of-a-put.md
  - name: The life of a watch event
    href: internals/life-of-a-watch-event.md
  - name: How partitions move
    href: internals/partition-moves.md
  - name: Disk format
    href: disk-format.md
  - name: Peer protocol
    href: internals/peer-protocol.md
  - name: Style
    href: style.md
  - name: Testing
    href: internals/testing.md
  - name: The test site
    href: internals/test-site.md
  - name: The simulator
    href: internals/simulator.md
  - name: Linearizability checks
    href: internals/linearizability.md
  - name: Correctness rules
    href: internals/correctness.md
  - name: Dependencies
    href: internals/dependencies.md
