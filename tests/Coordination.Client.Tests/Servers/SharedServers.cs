using Coordination.OrleansClients;

namespace Coordination.Client.Tests.Servers;

/// <summary>The servers for tests that do not break them. Each test uses another namespace.</summary>
public sealed class SharedServers : ServersOfEachKind
{
    private int _namespaces;
    private OrleansClient? _orleans;

    protected override IEnumerable<ServerKind> Kinds => Enum.GetValues<ServerKind>();

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        _orleans = await OrleansClient.Start([new Uri(this[ServerKind.Grains].Url)]);
    }

    public override async ValueTask DisposeAsync()
    {
        await (_orleans?.DisposeAsync() ?? ValueTask.CompletedTask);
        await base.DisposeAsync();
    }

    /// <summary>Returns a client with a new namespace.</summary>
    public CoordinationClient Connect(ServerKind kind, TimeProvider? time = null)
    {
        var options = new CoordinationClientOptions { Namespace = $"test-{Interlocked.Increment(ref _namespaces)}/" };
        if (kind == ServerKind.Grains)
        {
            return _orleans!.Connect(options.Namespace);
        }

        options.TimeProvider = time ?? TimeProvider.System;
        options.Endpoints.Add(new Uri(this[kind].Url));
        return new CoordinationClient(options);
    }
}
