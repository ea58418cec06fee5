using System.Globalization;
using System.Net.Security;

namespace Coordination.Processes;

/// <summary>
/// A server, or the servers of a cluster, as processes that a test can pause, kill and start again. Their ports and data outlive them, in a
/// temporary folder that ends with this. Tests of all projects start real servers with it, of both kinds.
/// </summary>
public sealed class ServerCluster : IAsyncDisposable
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan AskMax = TimeSpan.FromSeconds(5);

    private readonly ServerCommand _command;
    private readonly LoopbackPorts[] _ports;
    private readonly ServerProcess?[] _processes;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("server-cluster-");
    private readonly TestCertificateAuthority? _authority;
    private readonly TestCertificate? _client;
    private readonly string[] _security = [];
    private readonly HashSet<int> _steady = [];
    private readonly Dictionary<int, ServerCommand> _upgraded = [];

    /// <summary>A cluster none of whose servers runs yet.</summary>
    /// <param name="command">The server.</param>
    /// <param name="size">The number of members.</param>
    /// <param name="authority">Issues the certificate of all members; null for servers without TLS.</param>
    /// <param name="client">A client's certificate if clients need one; null if they need none.</param>
    public ServerCluster(ServerCommand command, int size, TestCertificateAuthority? authority = null, TestCertificate? client = null)
    {
        _command = command;
        _authority = authority;
        _client = client;
        _ports = [.. Enumerable.Range(0, size).Select(_ => LoopbackPorts.Find() with { Scheme = authority is null ? "http" : "https" })];
        if (authority?.IssueServer() is { } certificate)
        {
            _security =
            [
                $"--cert-file={certificate.CertificateFile}", $"--key-file={certificate.KeyFile}",
                $"--peer-cert-file={certificate.CertificateFile}", $"--peer-key-file={certificate.KeyFile}",
                $"--peer-trusted-ca-file={authority.CertificateFile}",
                .. client is null ? Array.Empty<string>() : ["--client-cert-auth", $"--trusted-ca-file={authority.CertificateFile}"],
            ];
        }

        _processes = new ServerProcess?[size];
    }

    /// <summary>Gets the flags that a member has in addition.</summary>
    public Func<int, IEnumerable<string>> FlagsOf { get; init; } = static _ => [];

    /// <summary>Gets the program that starts a member, if it differs from <see cref="ServerCommand.Runner"/>.</summary>
    public Func<int, IReadOnlyList<string>?> RunnerOf { get; init; } = static _ => null;

    public int Size => _ports.Length;

    public IReadOnlyList<LoopbackPorts> Ports => _ports;

    /// <summary>Gets the URL at which clients find the first member, or the only one.</summary>
    public string Url => Urls[0];

    /// <summary>Gets the TLS options that clients need; null for servers without TLS.</summary>
    public SslClientAuthenticationOptions? ClientTls => _authority?.ClientOptions(_client);

    /// <summary>Where clients find the members.</summary>
    public IReadOnlyList<string> Urls => [.. _ports.Select(static ports => Text(ports.ClientUrl))];

    /// <summary>The process of a member that runs.</summary>
    public ServerProcess this[int member] =>
        _processes[member] ?? throw new InvalidOperationException($"{NameOf(member)} was killed.");

    /// <summary>Returns whether a member was started, and was not stopped or killed since.</summary>
    public bool IsStarted(int member) => _processes[member] is not null;

    /// <summary>Returns the data directory of a member, unless its flags override it.</summary>
    public string DataDirectoryOf(int member) => Path.Combine(_folder.FullName, NameOf(member), "data");

    /// <summary>Starts a server or a cluster. All members serve when this returns.</summary>
    /// <param name="kind">The server.</param>
    /// <param name="size">The number of members.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="authority">Issues the certificate of all members; null for servers without TLS.</param>
    /// <param name="client">A client's certificate if clients need one; null if they need none.</param>
    public static async Task<ServerCluster> Start(
        ServerKind kind, int size, CancellationToken cancellationToken, TestCertificateAuthority? authority = null,
        TestCertificate? client = null)
    {
        var cluster = new ServerCluster(await ServerCommand.Find(kind, cancellationToken), size, authority, client);
        try
        {
            await cluster.StartAll(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the members that do not run, with the data that they have. All serve when this returns.</summary>
    public async Task StartAll(CancellationToken cancellationToken)
    {
        int[] stopped = [.. Enumerable.Range(0, Size).Where(member => _processes[member] is null)];
        Array.ForEach(stopped, Start);
        foreach (var member in stopped)
        {
            await Serves(member, cancellationToken);
        }
    }

    /// <summary>
    /// Starts all members with a long election timeout, so that they keep their leader during a stall of the machine. A killed leader is
    /// still replaced quickly. Leases last at least 15 seconds.
    /// </summary>
    public async Task StartAllSteady(CancellationToken cancellationToken)
    {
        // The first election would wait for the long timeout, so one member gets it only with a restart.
        _steady.UnionWith(Enumerable.Range(1, Size - 1));
        await StartAll(cancellationToken);
        _steady.Add(0);
        await Stop(0, cancellationToken);
        await Restart(0, cancellationToken);
    }

    /// <summary>Starts a member, again on the data that it has.</summary>
    public void Start(int member)
    {
        var members = string.Join(',', _ports.Select(static (ports, number) => $"{NameOf(number)}={Text(ports.PeerUrl)}"));
        string[] timeout = _steady.Contains(member) ? ["--election-timeout=10000"] : [];
        var command = _upgraded.GetValueOrDefault(member, _command);
        _processes[member] = ServerProcess.Start(
            command with { Runner = RunnerOf(member) ?? command.Runner }, _ports[member], _folder.CreateSubdirectory(NameOf(member)),
            [$"--initial-cluster={members}", .. _security, .. timeout, .. FlagsOf(member)], NameOf(member));
    }

    /// <summary>Starts a member again with its data. It serves when this returns.</summary>
    public Task Restart(int member, CancellationToken cancellationToken)
    {
        Start(member);
        return Serves(member, cancellationToken);
    }

    /// <summary>Stops a member, and runs another program on its data from now on. It serves when this returns.</summary>
    public async Task Upgrade(int member, ServerCommand command, CancellationToken cancellationToken)
    {
        await Stop(member, cancellationToken);
        _upgraded[member] = command;
        await Restart(member, cancellationToken);
    }

    /// <summary>Kills and restarts one member after the other, so that all clients lose their connections.</summary>
    public async Task KillAndRestartAll(CancellationToken cancellationToken)
    {
        for (var member = 0; member < Size; member++)
        {
            await Kill(member, cancellationToken);
            await Restart(member, cancellationToken);
        }
    }

    /// <summary>Waits until a member reports that it is healthy: it serves, and so does the cluster through it.</summary>
    /// <exception cref="InvalidOperationException">The member ended, or did not serve in time. The message has its output.</exception>
    public async Task Serves(int member, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions = ClientTls ?? handler.SslOptions;
        using var client = new HttpClient(handler) { BaseAddress = _ports[member].ClientUrl, Timeout = AskMax };
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, this[member].Ended);
        try
        {
            await Eventually.Holds(() => IsHealthy(client, limit.Token), options: new() { Limit = StartMax, Cancellation = limit.Token });
        }
        catch (Exception failure) when (
            failure is TimeoutException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new InvalidOperationException($"{Urls[member]} does not serve:\n{this[member].Output}", failure);
        }
    }

    /// <summary>SIGTERM, or a kill on Windows; returns when it has ended.</summary>
    public Task Stop(int member, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows())
        {
            return Kill(member, cancellationToken);
        }

        Send(member, Signal.Terminate);
        return End(member, cancellationToken);
    }

    /// <summary>SIGKILL; returns when it is gone.</summary>
    public Task Kill(int member, CancellationToken cancellationToken)
    {
        this[member].Kill();
        return End(member, cancellationToken);
    }

    /// <summary>SIGSTOP, after which its connections stay and nothing is answered on them, or SIGCONT.</summary>
    public void Send(int member, int signal) =>
        Signal.Send(this[member].FindId() ?? throw new InvalidOperationException(this[member].Output), signal);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.OfType<ServerProcess>())
        {
            await process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    private static async Task<bool> IsHealthy(HttpClient client, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await client.GetAsync(new Uri("/health", UriKind.Relative), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception failure) when (
            failure is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task End(int member, CancellationToken cancellationToken)
    {
        var process = this[member];
        _processes[member] = null;
        await process.Exit(cancellationToken);
        await process.DisposeAsync();
    }

    private static string NameOf(int member) => $"m{member.ToString(CultureInfo.InvariantCulture)}";

    private static string Text(Uri url) => url.GetLeftPart(UriPartial.Authority);
}
