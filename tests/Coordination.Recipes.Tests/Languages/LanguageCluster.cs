using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Three members, a client for the tests themselves, and a worker of each language.</summary>
public sealed class LanguageCluster : IAsyncLifetime
{
    private ServerCluster? _servers;
    private CoordinationClient? _client;

    internal ServerCluster Servers => _servers!;

    /// <summary>Gets a client that does not use the first member, which tests break.</summary>
    internal CoordinationClient Client => _client!;

    internal Worker[] Workers { get; private set; } = [];

    internal Worker this[Language language] => Workers[(int)language];

    public async ValueTask InitializeAsync()
    {
        await ClientPackages.PrepareAsync();
        _servers = await ServerCluster.Start(ServerKind.Coordinator, size: 3, TestContext.Current.CancellationToken);
        _client = _servers.Connect(default, 1, 2);
        Workers = [.. Enum.GetValues<Language>().Select(language => new Worker(language, new WorkerSettings(_servers.Urls)))];
    }

    /// <summary>Runs a scenario for all languages at the same time, each with a new worker.</summary>
    internal static async Task WithNewWorkersAsync(WorkerSettings settings, Func<Worker[], Task> scenario)
    {
        await using var dotNet = new Worker(Language.DotNet, settings);
        await using var node = new Worker(Language.Node, settings);
        await using var python = new Worker(Language.Python, settings);
        await scenario([dotNet, node, python]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in ((IAsyncDisposable?[])[.. Workers, _client, _servers]).OfType<IAsyncDisposable>())
        {
            await part.DisposeAsync();
        }
    }
}
