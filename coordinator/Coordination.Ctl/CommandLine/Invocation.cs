using Coordination.Client;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Contexts;
using Coordination.Ctl.Printing;
using Microsoft.Extensions.Logging;

namespace Coordination.Ctl.CommandLine;

/// <summary>A command that runs: its arguments, its output and its connections, which are opened on first use.</summary>
internal sealed class Invocation(ParsedArguments parsed) : IAsyncDisposable
{
    private Connection? _connection;
    private CoordinationClient? _client;
    private CoordinationClientOptions? _options;
    private IDisposable? _discovery;
    private Output? _output;
    private ParsedArguments? _settings;

    public ParsedArguments Parsed => parsed;

    /// <summary>Gets the flags together with the connection settings of the context.</summary>
    public ParsedArguments Settings => _settings ??= ContextSettings.Apply(parsed, ContextFile.Read(ContextFile.DefaultPath));

    public Output Output => _output ??= new Output(ReadFormat(parsed.Text("write-out")), parsed.Is("hex"));

    /// <summary>Gets the connection for etcd's calls.</summary>
    public Connection Connection => _connection ??= Connect();

    /// <summary>Gets the client for recipes, which keeps leases alive and retries.</summary>
    public CoordinationClient Client => _client ??= new CoordinationClient(Options);

    /// <summary>Gets or sets the loggers of the client; null for none. Set it before the first connection.</summary>
    public ILoggerFactory? Loggers { get; set; }

    private CoordinationClientOptions Options
    {
        get
        {
            if (_options is null)
            {
                _ = Output;
                _options = ConnectionSettings.Read(Settings);
                _options.LoggerFactory = Loggers;

                // The end of coordctl does not prove that the program under its lock or leadership has ended.
                _options.SessionDirectory = null;
                foreach ((_, var address) in ReadAddresses(_options))
                {
                    _options.Endpoints.Add(address);
                }
            }

            return _options;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _discovery?.Dispose();
        _connection?.Dispose();
        if (_client is not null)
        {
            await AwaitRevocationsAsync(_client);
            await _client.DisposeAsync();
        }
    }

    /// <summary>Opens another connection, which the caller disposes.</summary>
    public Connection Connect() => new(ReadAddresses(Options), Options, Settings.Duration("command-timeout"));

    /// <summary>
    /// Opens a connection for a command that can outlast the configured machines. It follows the endpoints of <see cref="Client"/>, which
    /// include the current members. The caller disposes it.
    /// </summary>
    /// <param name="skipped">The number of servers that are tried last instead of first.</param>
    public Connection ConnectToMembers(int skipped = 0)
    {
        _discovery ??= Client.Connections.Members?.BeginWatch();
        (string Name, Uri Address)[] servers = [.. ListMembers().UnionBy(ReadAddresses(Options), static server => server.Address)];
        var first = skipped % Math.Max(1, servers.Length);
        return new Connection([.. servers[first..], .. servers[..first]], Options, Settings.Duration("command-timeout"), ListMembers);
    }

    private IEnumerable<(string Name, Uri Address)> ListMembers() => Client.Connections.Endpoints.Rank(preferred: null)
        .Select(static address => (EndpointAddress.WithoutUser(address.OriginalString), address));

    private IReadOnlyList<(string Name, Uri Address)> ReadAddresses(CoordinationClientOptions options)
    {
        var endpoints = Settings.Text("discovery-srv") is { Length: > 0 } domain
            ? ServiceRecords.FindEndpoints(
                domain, Settings.Text("discovery-srv-name"), acceptsPlain: options.Tls is null && Settings.Is("insecure-discovery"))
            : Settings.Text("endpoints");
        return ConnectionSettings.ReadAddresses(endpoints, options, prefersTls: !Settings.Is("insecure-transport"));
    }

    private static OutputFormat ReadFormat(string name) => name switch
    {
        "simple" => OutputFormat.Simple,
        "json" => OutputFormat.Json,
        "table" => OutputFormat.Table,
        "fields" => OutputFormat.Fields,
        "protobuf" => OutputFormat.Protobuf,
        _ => throw new CommandException(ExitCode.BadFeature, "unsupported output format"),
    };

    /// <summary>One member that hangs uses up the client's own wait for a release.</summary>
    private async Task AwaitRevocationsAsync(CoordinationClient client)
    {
        try
        {
            await client.Connections.Keeper.AwaitLateRevocationsAsync().WaitAsync(Durations.TimerDue(Settings.Duration("command-timeout")));
        }
        catch (TimeoutException)
        {
            using var log = new Running.RunLog();
            log.Write("no server has confirmed the release, so the lease will expire instead");
        }
    }
}
