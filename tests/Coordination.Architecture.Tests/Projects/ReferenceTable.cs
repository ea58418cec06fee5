namespace Coordination.Architecture.Tests.Projects;

/// <summary>
/// Defines the allowed references of every project. Some projects are listed before they exist, so that their limits are known from the
/// start. A project or package that is not listed is an error: adding one requires a change of this file, which reviewers see.
/// </summary>
internal static class ReferenceTable
{
    private const string Fixtures = "Coordination.Fixtures";
    private const string OrleansClients = "Coordination.OrleansClients";

    private static readonly string[] Grpc = ["Google.Protobuf", "Grpc."];

    private static readonly string[] Hosting = ["Microsoft.Extensions.", "OpenTelemetry", "OpenTelemetry."];

    /// <summary>The packages that a public library for hosts may use.</summary>
    private static readonly string[] Hosted = ["Microsoft.CodeAnalysis.PublicApiAnalyzers", .. Hosting];

    /// <summary>The libraries for applications. Examples and the proxy may use only these projects.</summary>
    private static readonly string[] ForApplications =
        ["Coordination.Client", "Coordination.Client.Hosting", "Coordination.Recipes"];

    /// <summary>The libraries for services of Aspire applications.</summary>
    private static readonly string[] ForAspire = [.. ForApplications, "Coordination.Aspire.Client", "Coordination.ServiceDiscovery"];

    /// <summary>Libraries for tests. They contain no tests, and the product must not reference them.</summary>
    private static readonly string[] TestLibraries =
    [
        "Coordination.Simulation", "Coordination.StateMachine.Model", "Coordination.Linearizability",
        "Coordination.Processes", "Coordination.EmbeddedNodes", "Coordination.ProxyScenarios", OrleansClients, Fixtures,
    ];

    /// <summary>Parts of the server that are also tested through nodes, so their tests may reference what the server's tests may.</summary>
    private static readonly string[] TestedThroughNodes = ["Coordination.Api", "Coordination.Partitioning"];

    private static readonly Dictionary<string, ReferenceRule> Product = new(StringComparer.Ordinal)
    {
        // Invariant checks, and binary fields and checksums of the formats on disk and between members.
        ["Coordination.Primitives"] = new("coordinator", [], []),

        // The two pure state machines may use only the base class library and these primitives.
        ["Coordination.Raft"] = new("coordinator", ["Coordination.Primitives"], []),
        ["Coordination.StateMachine"] = new("coordinator", ["Coordination.Primitives"], []),

        ["Coordination.Storage"] = new(
            "coordinator",
            ["Coordination.Primitives", "Coordination.Raft", "Coordination.StateMachine", "Coordination.Programs"],
            ["RocksDB", "ZstdSharp.Port"]),

        // Sends Raft messages between members. It does not interpret their content, which is the task of the replica's owner.
        ["Coordination.Transport"] = new(
            "coordinator", ["Coordination.Primitives", "Coordination.Raft", "Coordination.Programs"],
            ["Microsoft.Extensions.Logging.Abstractions", .. Grpc]),
        ["Coordination.Replication"] = new(
            "coordinator",
            [
                "Coordination.Primitives", "Coordination.Raft", "Coordination.Storage", "Coordination.StateMachine",
                "Coordination.Transport",
            ],
            [.. Grpc, .. Hosting]),

        // Accesses replicas only through the node that hosts them.
        ["Coordination.Silo"] = new("coordinator", ["Coordination.Silo.Contracts"], ["Microsoft.Orleans.", .. Hosting]),

        // The calls of the store's grains and the stored form of membership entries, for the server and for applications.
        ["Coordination.Silo.Contracts"] = new("sdk", [], ["Microsoft.Orleans."]),

        // The next projects form the server. None of them may use the consensus core directly, only through Replication.
        // etcd's snapshot files, and members that are restored from them.
        ["Coordination.Snapshots"] = new(
            "coordinator",
            [
                "Coordination.StateMachine", "Coordination.Storage", "Coordination.Replication", "Coordination.Protocol",
                "Coordination.Programs",
            ],
            ["Google.Protobuf"]),

        // Members pass on the messages of clients, so Partitioning references Protocol. It does not use gRPC.
        ["Coordination.Partitioning"] = new(
            "coordinator",
            [
                "Coordination.Primitives", "Coordination.StateMachine", "Coordination.Transport", "Coordination.Replication",
                "Coordination.Silo", "Coordination.Protocol",
            ],
            []),

        // The services that clients call. Recipes use the same library as applications.
        ["Coordination.Api"] = new(
            "coordinator",
            [
                "Coordination.Partitioning", "Coordination.Storage", "Coordination.StateMachine", "Coordination.Transport",
                "Coordination.Replication", "Coordination.Silo", "Coordination.Protocol", "Coordination.Client", "Coordination.Recipes",
                "Coordination.Metrics", "Coordination.Primitives", "Coordination.Snapshots", "Coordination.Certificates",
                "Coordination.Silo.Contracts", "Coordination.Formats", "Coordination.Proxy.Declarations",
            ],
            ["BCrypt.Net-Next", "Microsoft.IdentityModel.JsonWebTokens", .. Grpc]),

        // The web console runs in browsers and knows nothing but the public HTTP API. The other project serves its files.
        ["Coordination.WebConsole"] = new(
            "coordinator", ["Coordination.Formats", "Coordination.Rollouts"],
            ["Microsoft.AspNetCore.Components.WebAssembly", "MudBlazor", "YamlDotNet"]),
        ["Coordination.WebConsole.Hosting"] = new("coordinator", ["Coordination.WebConsole", "Coordination.Formats"], []),

        // The program: settings, ports, start and stop, logs, metrics.
        ["Coordination.Server"] = new(
            "coordinator",
            [
                "Coordination.Api", "Coordination.Partitioning", "Coordination.Storage", "Coordination.StateMachine",
                "Coordination.Transport", "Coordination.Replication", "Coordination.Silo", "Coordination.Protocol", "Coordination.Client",
                "Coordination.Recipes", "Coordination.Metrics", "Coordination.Certificates", "Coordination.Snapshots",
                "Coordination.WebConsole.Hosting", "Coordination.Discovery", "Coordination.Programs", "Coordination.Consul",
                "Coordination.Formats", "Coordination.Silo.Contracts", "Coordination.Proxy.Declarations", "Coordination.Tokens",
                "Coordination.Primitives",
            ],

            // The project references Microsoft.CodeAnalysis only to exclude it from published output. Its package contains the projects
            // above, and so depends on their packages.
            [
                "Microsoft.Orleans.", "Microsoft.AspNetCore.", "Microsoft.CodeAnalysis.", "YamlDotNet", "RocksDB", "ZstdSharp.Port",
                "BCrypt.Net-Next", "Microsoft.IdentityModel.JsonWebTokens", .. Grpc, .. Hosting,
            ]),

        // The server as a .NET tool. Its dev mode is the only part of the product that knows both the server and the proxy.
        ["Coordination.Tool"] = new(
            "coordinator",
            [
                "Coordination.Server", "Coordination.Proxy", "Coordination.Programs", "Coordination.Discovery",
                "Coordination.Proxy.Declarations", "Coordination.WebConsole.Hosting", .. ForApplications,
            ],
            ["Microsoft.CodeAnalysis."]),

        // The command-line tool. It restores and repairs data directories, and otherwise is a client.
        ["Coordination.Ctl"] = new(
            "coordinator",
            [
                "Coordination.Snapshots", "Coordination.Replication", "Coordination.Transport", "Coordination.Protocol",
                "Coordination.Client", "Coordination.Recipes", "Coordination.Certificates", "Coordination.WebConsole.Hosting",
                "Coordination.Primitives", "Coordination.Programs", "Coordination.Consul", "Coordination.Storage", "Coordination.Formats",
                "Coordination.Proxy.Declarations", "Coordination.Discovery", "Coordination.Rollouts",
            ],
            ["AWSSDK.S3", "AWSSDK.SecurityToken"]),

        // What the server, the proxy and coordctl have in common as programs.
        ["Coordination.Programs"] = new("common", [], ["YamlDotNet"]),

        // Stored formats and limits that several programs must agree on. It also runs in browsers.
        ["Coordination.Formats"] = new("common", [], ["Cronos", "System.Text.Json"]),

        // Decides about rollouts, for the proxy. coordctl and the console show the verdict.
        ["Coordination.Rollouts"] = new("common", ["Coordination.Formats"], []),

        ["Coordination.Protocol"] = new("sdk", [], Grpc),

        // Exports the metrics of this repository's programs. Applications do not use it.
        ["Coordination.Metrics"] = new("common", [], []),

        // Verifies the JWTs of other issuers, for the server and the proxy.
        ["Coordination.Tokens"] = new("common", ["Coordination.Certificates"], ["Microsoft.IdentityModel.JsonWebTokens"]),

        // Reads and verifies certificates, for the client and this repository's programs. Applications do not use it either.
        ["Coordination.Certificates"] = new("common", [], []),
        ["Coordination.Client"] = new(
            "sdk", ["Coordination.Protocol", "Coordination.Certificates"],
            ["Polly.", "Microsoft.CodeAnalysis.PublicApiAnalyzers", .. Grpc, .. Hosting]),
        ["Coordination.Client.Hosting"] = new(
            "sdk", ["Coordination.Client", "Coordination.Certificates"],
            ["Microsoft.CodeAnalysis.PublicApiAnalyzers", .. Hosting]),
        ["Coordination.Recipes"] = new(
            "recipes", ["Coordination.Client", "Coordination.Client.Hosting", "Coordination.Formats", "Coordination.Recipes.Generators"],
            ["System.Text.Json", "Microsoft.CodeAnalysis.PublicApiAnalyzers", .. Grpc, .. Hosting]),

        // Offers the registry in other programs' protocols, in the server and in the proxy.
        ["Coordination.Discovery"] = new(
            "recipes", ["Coordination.Client", "Coordination.Recipes", "Coordination.Programs", "Coordination.Formats"],
            ["Microsoft.CodeAnalysis.PublicApiAnalyzers"]),

        // Consul's HTTP API, in the server and in the proxy, and its import for coordctl.
        ["Coordination.Consul"] = new(
            "recipes",
            ["Coordination.Client", "Coordination.Recipes", "Coordination.Discovery", "Coordination.Programs", "Coordination.Formats"], []),

        // Runs in the compiler of applications.
        ["Coordination.Recipes.Generators"] = new("recipes", [], ["Microsoft.CodeAnalysis.CSharp"]),

        // A server for the tests of applications.
        ["Coordination.Testing"] = new(
            "sdk", ["Coordination.Server", "Coordination.Client", "Coordination.Protocol"],
            ["Microsoft.CodeAnalysis.PublicApiAnalyzers", .. Grpc]),
        ["Coordination.Templates"] = new("sdk", [], []),

        // Describes Aspire applications, which start the servers as programs.
        ["Coordination.Aspire.Hosting"] = new("sdk", [], ["Aspire.Hosting", "Microsoft.CodeAnalysis.PublicApiAnalyzers"]),
        ["Coordination.Aspire.Client"] = new("sdk", ["Coordination.Client", "Coordination.Client.Hosting"], Hosted),

        // The client behind abstractions of .NET. Each package has only the dependencies of one of them.
        ["Coordination.AspNetCore"] = new("sdk", ["Coordination.Caching", "Coordination.Client", "Coordination.Recipes"], Hosted),
        ["Coordination.Caching"] = new("sdk", ["Coordination.Client"], Hosted),
        ["Coordination.Configuration"] = new(
            "sdk", ["Coordination.Client", "Coordination.Client.Hosting", "Coordination.Recipes", "Coordination.Certificates"], Hosted),
        ["Coordination.DataProtection"] = new("sdk", ["Coordination.Client"], Hosted),
        ["Coordination.DistributedLock"] = new(
            "sdk", ["Coordination.Client", "Coordination.Recipes"], ["DistributedLock.Core", .. Hosted]),
        ["Coordination.ServiceDiscovery"] = new("sdk", ["Coordination.Client", "Coordination.Recipes"], Hosted),
        ["Coordination.Orleans"] = new(
            "sdk", ["Coordination.Client", "Coordination.Silo.Contracts", "Coordination.Protocol", "Coordination.Certificates"],
            ["Microsoft.Orleans.", "Microsoft.AspNetCore.Connections.Abstractions", .. Hosted]),

        // The only package that brings the server: it runs inside the application.
        ["Coordination.Orleans.Embedded"] = new(
            "sdk",
            ["Coordination.Client", "Coordination.Client.Hosting", "Coordination.Orleans", "Coordination.Server", "Coordination.Silo"],
            ["Microsoft.Orleans.", .. Hosted]),

        // Routes and settings as users declare them, for the proxy, and for the explanations of coordctl and the console.
        ["Coordination.Proxy.Declarations"] = new(
            "proxy", ["Coordination.Client", "Coordination.Formats", "Coordination.Programs", "Coordination.Recipes"], []),
        ["Coordination.Proxy"] = new(
            "proxy",
            [
                "Coordination.Formats", "Coordination.Rollouts",
                .. ForApplications, "Coordination.Protocol", "Coordination.Metrics", "Coordination.Certificates", "Coordination.Discovery",
                "Coordination.Programs", "Coordination.Consul", "Coordination.Proxy.Declarations", "Coordination.Tokens",
            ],
            [
                "Yarp.", "Polly.", "YamlDotNet", "Microsoft.CodeAnalysis.PublicApiAnalyzers", "Microsoft.IdentityModel.",
                .. Hosting, .. Grpc,
            ]),
    };

    /// <summary>Tests that do not belong to a single project of the same name, and an example with special references.</summary>
    private static readonly Dictionary<string, ReferenceRule> Others = new(StringComparer.Ordinal)
    {
        ["Coordination.Linearizability"] = new("tests", [], []),

        // What tests of several projects share. It knows nothing of the product, so all tests may use it.
        [Fixtures] = new("tests", [], ["xunit.v3.assert", "xunit.v3.extensibility.core"]),

        // Starts real servers in separate processes, and works with any kind of server.
        ["Coordination.Processes"] = new("tests", [], ["xunit.v3.extensibility.core", .. Grpc]),

        // Orleans clients of real servers.
        [OrleansClients] = new(
            "tests",
            [
                "Coordination.Client", "Coordination.Orleans", "Coordination.Protocol", "Coordination.Silo.Contracts",
                "Coordination.Processes",
            ],
            ["Microsoft.Orleans."]),

        // Nodes and clusters in the process of a test.
        ["Coordination.EmbeddedNodes"] = new(
            "tests", ["Coordination.Server", .. Product["Coordination.Server"].Projects, "Coordination.Processes"],
            ["xunit.v3.assert", "xunit.v3.extensibility.core", "Microsoft.Extensions.TimeProvider.Testing", .. Grpc]),

        // Instances of services and simulated rollouts, for the proxy's tests and benchmarks.
        ["Coordination.ProxyScenarios"] = new(
            "tests",
            [
                .. ForApplications, "Coordination.AspNetCore", "Coordination.Formats", "Coordination.Proxy", "Coordination.Processes",
                "Coordination.Rollouts",
            ],
            ["xunit.v3.assert", "xunit.v3.extensibility.core", "Microsoft.Extensions.TimeProvider.Testing", .. Grpc]),

        // A simple state machine as a reference for tests of the real one.
        ["Coordination.StateMachine.Model"] = new("tests", ["Coordination.StateMachine"], []),

        // Simulates all parts of a node except its network API.
        ["Coordination.Simulation"] = new(
            "tests",
            [
                "Coordination.Primitives", "Coordination.Raft", "Coordination.Storage", "Coordination.StateMachine",
                "Coordination.Replication", "Coordination.Linearizability", "Coordination.StateMachine.Model",
            ],
            ["Mono.Cecil"]),

        // Black-box tests: the same suite runs against a real etcd, so it must not reference a server.
        ["Coordination.Conformance.Tests"] = new(
            "tests", ["Coordination.Protocol", "Coordination.Linearizability", "Coordination.Processes"],
            ["xunit.v3", "dotnet-etcd", .. Grpc]),

        // Black-box tests too: they break processes, disks and connections, and check the results that clients received.
        ["Coordination.Faults.Tests"] = new(
            "tests",
            [
                "Coordination.Protocol", "Coordination.Linearizability", "Coordination.Processes", "Coordination.Client", OrleansClients,
                "Coordination.Recipes",
            ],
            ["xunit.v3", .. Grpc]),

        // A whole site. It starts the programs, and references them only so that they are built first.
        ["Coordination.Site.Tests"] = new(
            "tests",
            [
                .. ForApplications, "Coordination.Protocol", "Coordination.Processes", "Coordination.Ctl", "Coordination.Proxy",
                "Coordination.Server", "Coordination.ServiceDiscovery", "Coordination.WebConsole", OrleansClients,
            ],
            ["xunit.v3"]),

        // Tests the client, its hosting integration and its documentation, all with real servers.
        ["Coordination.Client.Tests"] = new(
            "tests",
            [
                .. ForApplications, "Coordination.Aspire.Client", "Coordination.Orleans", "Coordination.Protocol", "Coordination.Processes",
                OrleansClients, "Coordination.AspNetCore",
            ],
            [
                "xunit.v3", "Microsoft.Extensions.TimeProvider.Testing", .. Grpc, "Npgsql", "OpenTelemetry.Exporter.OpenTelemetryProtocol",
                "OpenTelemetry.Extensions.Hosting",
            ]),

        // Tests every recipe with real servers, and kills some of them.
        ["Coordination.Recipes.Tests"] = new(
            "tests",
            [
                "Coordination.Client", "Coordination.Recipes", "Coordination.Protocol", "Coordination.Formats",
                "Coordination.Processes", OrleansClients,
            ],
            ["xunit.v3", "Microsoft.Extensions.TimeProvider.Testing", .. Grpc]),

        // Calls Consul's API of real servers, also with Consul's clients.
        ["Coordination.Consul.Tests"] = new(
            "tests", ["Coordination.Consul", "Coordination.Client", "Coordination.Recipes", "Coordination.Processes"],
            ["xunit.v3", "Microsoft.Extensions.TimeProvider.Testing", "Consul", "Steeltoe.Discovery.Consul"]),

        // Tests the proxy between backends and a coordinator, either in the test process or as separate programs.
        ["Coordination.Proxy.Tests"] = new(
            "tests",
            [
                "Coordination.Proxy", "Coordination.Client", "Coordination.Recipes", "Coordination.Server", "Coordination.Processes",
                "Coordination.Certificates", "Coordination.Discovery", "Coordination.Programs", "Coordination.AspNetCore",
                "Coordination.Proxy.Declarations", "Coordination.ServiceDiscovery", "Coordination.Formats", "Coordination.ProxyScenarios",
                "Coordination.Tokens", "Coordination.Rollouts", "Coordination.Ctl",
            ],
            ["xunit.v3", "Microsoft.Extensions.TimeProvider.Testing", "Yarp.", .. Grpc]),

        // Also starts the proxy as a program, to let it join.
        ["Coordination.Ctl.Tests"] = new(
            "tests",
            ["Coordination.Ctl", "Coordination.Proxy", "Coordination.Caching", .. Product["Coordination.Ctl"].Projects, .. TestLibraries],
            ["xunit.v3", .. Product["Coordination.Ctl"].Packages]),

        // Uses the web console in a browser, while other clients use the same server.
        ["Coordination.WebConsole.Tests"] = new(
            "tests", ["Coordination.Server", "Coordination.Proxy", "Coordination.Client", "Coordination.Recipes", "Coordination.Processes"],
            ["xunit.v3", "PuppeteerSharp", "WebDriverBiDi"]),

        // Uses the integrations as applications do.
        ["Coordination.Integrations.Tests"] = new(
            "tests",
            [
                "Coordination.Caching", "Coordination.Configuration", "Coordination.DataProtection", "Coordination.DistributedLock",
                "Coordination.ServiceDiscovery", "Coordination.Client", "Coordination.Client.Hosting", "Coordination.Recipes",
                "Coordination.Server", "Coordination.Testing", "Coordination.Processes", "Coordination.AspNetCore",
            ],
            ["xunit.v3", "Microsoft.Extensions.TimeProvider.Testing", "Microsoft.AspNetCore.SignalR."]),

        // Installs the packages outside of the repository. It references their projects so that they are built first.
        ["Coordination.Packages.Tests"] = new(
            "tests",
            [
                "Coordination.Ctl", "Coordination.Server", "Coordination.Proxy", "Coordination.Testing", "Coordination.Templates",
                "Coordination.Aspire.Hosting", "Coordination.Aspire.Client", "Coordination.Client", "Coordination.Client.Hosting",
                "Coordination.Caching", "Coordination.Configuration", "Coordination.DataProtection", "Coordination.DistributedLock",
                "Coordination.Orleans.Embedded", "Coordination.ServiceDiscovery", "Coordination.Processes", "Coordination.AspNetCore",
                "Coordination.Tool",
            ],
            ["xunit.v3", "Aspire.Hosting."]),

        // Starts silos as programs, and tests the providers with real servers.
        ["Coordination.Orleans.Tests"] = new(
            "tests",
            [
                "Coordination.Orleans", "Coordination.Orleans.Embedded", "Coordination.Orleans.SiloHost", "Coordination.Client",
                "Coordination.Client.Hosting", "Coordination.Server", "Coordination.Processes", OrleansClients, "Coordination.Ctl",
                "Coordination.Silo", "Coordination.Silo.Contracts", "Coordination.Protocol", "Coordination.Recipes",
            ],
            ["xunit.v3", "Microsoft.Orleans."]),

        // An application with a silo, so that tests can kill it.
        ["Coordination.Orleans.SiloHost"] = new(
            "tests", ["Coordination.Orleans", "Coordination.Orleans.Embedded", "Coordination.Client", "Coordination.Client.Hosting"],
            ["Microsoft.Orleans.", "StackExchange.Redis"]),

        // Uses every integration.
        ["Integrations"] = new(
            "examples",
            [
                .. ForApplications, "Coordination.AspNetCore", "Coordination.Caching", "Coordination.Configuration", "Coordination.Orleans",
                "Coordination.DataProtection", "Coordination.DistributedLock", "Coordination.ServiceDiscovery",
            ],
            ["Microsoft.Orleans."]),

        // Its leader checks requests with a middleware.
        ["Ledger"] = new("examples", [.. ForApplications, "Coordination.AspNetCore"], []),

        // The only example that starts the product's programs. It references them so that they are built first, but does not use their
        // code.
        ["CanaryRelease"] = new("examples", [.. ForApplications, "Coordination.Server", "Coordination.Proxy"], Hosting),

        // An Aspire application. Shop.AppHost starts its services and the servers as programs.
        ["Shop.AppHost"] = new(
            "examples",
            [
                "Shop.Catalogue", "Shop.Orders", "Shop.Shipping", "Coordination.Aspire.Hosting", "Coordination.Server",
                "Coordination.Proxy",
            ],
            ["Aspire."]),
        ["Shop.Catalogue"] = new("examples", [.. ForAspire, "Coordination.AspNetCore", "Coordination.Configuration"], []),
        ["Shop.Orders"] = new("examples", ForAspire, ["Microsoft.Extensions.Http.Resilience"]),
        ["Shop.Shipping"] = new("examples", ForAspire, []),

        // Silos that store their data themselves.
        ["OrleansCluster"] = new(
            "examples",
            ["Coordination.Client", "Coordination.Orleans", "Coordination.Orleans.Embedded", "Coordination.Recipes", "Coordination.Server"],
            ["Microsoft.Orleans."]),

        // Starts the examples as programs. It references them so that they are built first, but does not use their code.
        ["Coordination.Examples.Tests"] = new(
            "tests",
            [
                "CanaryRelease", "FencedLock", "LeaderElection", "LiveConfiguration", "OrleansCluster", "ServiceDiscovery",
                "Shop.AppHost", "Ledger", "Tickets", "WorkQueue", "Integrations", "Coordination.Ctl", "Coordination.Tool",
                "Coordination.Processes",
            ],
            ["xunit.v3", "Aspire.Hosting."]),
        ["Coordination.Architecture.Tests"] = new("tests", [], ["xunit.v3"]),
        ["Coordination.Benchmarks"] = new(
            "tests",
            [.. Product.Keys, .. TestLibraries, "Coordination.Orleans.SiloHost"],
            [
                "BenchmarkDotNet", "Microsoft.Orleans.", "Microsoft.CodeAnalysis.Common", "Microsoft.CodeAnalysis.CSharp", "Yarp.",
                "PuppeteerSharp", "WebDriverBiDi", "Microsoft.AspNetCore.", "RedisRateLimiting", "DistributedLock.", .. Grpc, .. Hosting,
            ]),
    };

    /// <summary>Returns the rule for a project, or null if the project is not listed.</summary>
    public static ReferenceRule? Find(string name, string topFolder)
    {
        if (Product.TryGetValue(name, out var rule) || Others.TryGetValue(name, out rule))
        {
            return topFolder == "tests" ? rule with { Projects = [.. rule.Projects, Fixtures] } : rule;
        }

        return topFolder == "examples"
            ? new ReferenceRule("examples", ForApplications, Hosting)
            : FindTestsOfProject(name);
    }

    /// <summary>Allows tests to reference their subject, the references of their subject, and the libraries for tests.</summary>
    private static ReferenceRule? FindTestsOfProject(string name)
    {
        const string Suffix = ".Tests";
        if (!name.EndsWith(Suffix, StringComparison.Ordinal))
        {
            return null;
        }

        var subject = name[..^Suffix.Length];
        if (TestedThroughNodes.Contains(subject, StringComparer.Ordinal))
        {
            subject = "Coordination.Server";
        }

        if (!Product.TryGetValue(subject, out var rule) && !Others.TryGetValue(subject, out rule))
        {
            return null;
        }

        return new ReferenceRule(
            "tests",
            [subject, .. rule.Projects, .. TestLibraries],
            ["xunit.v3", "CsCheck", "Microsoft.Extensions.TimeProvider.Testing", .. rule.Packages]);
    }
}
