using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets.Security;

namespace Coordination.Conformance.Tests.Targets;

/// <summary>
/// A running deployment for a test or a test class: a single server or a cluster. Disposal stops it and removes its data.
/// </summary>
public sealed class Server : IAsyncDisposable
{
    private const int StartAttemptsMax = 3;

    /// <summary>
    /// Limits concurrent starts. A start uses all cores, so too many of them exceed their time limits and those of the running cases.
    /// </summary>
    private static readonly SemaphoreSlim Starting = new(2, 2);

    private readonly string[] _flags;
    private int _sessions;

    private Server(IReadOnlyList<ServerNode> nodes, string[] flags)
    {
        Nodes = nodes;
        _flags = flags;
    }

    /// <summary>Gets the members. The first one is the leader.</summary>
    public IReadOnlyList<ServerNode> Nodes { get; }

    /// <summary>Starts the deployment of a target. Waits until all members serve and the first one leads.</summary>
    /// <param name="target">The target.</param>
    /// <param name="settings">The settings that differ from the defaults.</param>
    /// <param name="disks">The folder of each member's disk; null for temporary folders.</param>
    public static async Task<Server> Start(
        IConformanceTarget target, ServerSettings? settings = null, IReadOnlyList<DirectoryInfo>? disks = null)
    {
        var command = await target.Prepare(TestContext.Current.CancellationToken);
        settings ??= ServerSettings.Default;
        if (target.IsSecure)
        {
            // The users' tokens must not expire while the server waits for its next borrower.
            settings = settings with { AuthTokenTtl = settings.AuthTokenTtl ?? TimeSpan.FromHours(1) };
        }

        string[] flags = [.. settings.Flags(target.Capabilities)];
        string[] names = target.ClusterSize == 1 ? ["default"] : [.. Enumerable.Range(1, target.ClusterSize).Select(n => $"member-{n}")];
        for (var attempt = 1; ; attempt++)
        {
            var users = target.IsSecure ? new SignedInUsers() : null;
            var server = new Server([.. names.Select((name, number) =>
                new ServerNode(name, command, users, disks?[number].CreateSubdirectory("member")))], flags);
            if (await server.Run(isNew: true))
            {
                return server;
            }

            var output = server.Output;
            await server.DisposeAsync();

            // Another process may have taken a port after it was chosen and before the server opened it.
            if (attempt == StartAttemptsMax || !output.Contains("address already in use", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"{target.Name} did not start:\n{output}");
            }
        }
    }

    /// <summary>Opens a session through the target's member, with a unique key prefix in this deployment.</summary>
    public Session OpenSession(IConformanceTarget target) =>
        new(target, Nodes, target.Member, prefix: $"session-{Interlocked.Increment(ref _sessions)}/");

    /// <summary>Kills all processes without warning and restarts them with the same data and ports.</summary>
    public async Task KillAndRestart()
    {
        foreach (var node in Nodes)
        {
            await node.Kill();
        }

        if (!await Run())
        {
            throw new InvalidOperationException($"The server did not start again:\n{Output}");
        }
    }

    /// <summary>Restarts the members that a test has killed, with their data. Returns false if they do not serve again.</summary>
    public Task<bool> RestartKilled() => Nodes.Any(static node => node.IsStopped) ? Run() : Task.FromResult(true);

    /// <summary>Signs the users of a secure server in. Does nothing on others.</summary>
    public Task SignIn() => Nodes[0].Users?.SignIn(Nodes[0].Channel) ?? Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }
    }

    private string Output => string.Join('\n', Nodes.Select(node => $"--- {node.Name}:\n{node.Output}"));

    private async Task<bool> Run(bool isNew = false)
    {
        var initialCluster = string.Join(',', Nodes.Select(node => node.InitialMember));
        await Starting.WaitAsync(TestContext.Current.CancellationToken);
        try
        {
            foreach (var node in Nodes.Where(static node => node.IsStopped))
            {
                node.Launch(initialCluster, _flags);
            }

            var ready = await Task.WhenAll(Nodes.Select(node => node.IsReady()));
            if (ready.Contains(false))
            {
                return false;
            }

            // A new member serves a moment before it publishes its client URLs. Until then, it is listed as unstarted.
            foreach (var node in isNew ? Nodes : [])
            {
                await Eventually.Holds(async () => (await node.Calls.MemberList()).Members.All(member => member.ClientURLs.Count > 0));
            }

            await SignIn();
            await Leadership.GiveToFirst(Nodes);
            return true;
        }
        finally
        {
            Starting.Release();
        }
    }
}
