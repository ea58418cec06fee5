using Coordination.OrleansClients;

namespace Coordination.Client.Tests.Servers;

/// <summary>The servers for tests that do not break them. Each test uses another namespace.</summary>
public sealed class SharedServers : ServersWithGrains
{
    private int _namespaces;

    /// <summary>Returns a client with a new namespace.</summary>
    public CoordinationClient Connect(ServerKind kind, TimeProvider? time = null)
    {
        var options = new CoordinationClientOptions { Namespace = $"test-{Interlocked.Increment(ref _namespaces)}/" };
        if (kind == ServerKind.Grains)
        {
            return Orleans.Connect(options.Namespace);
        }

        options.TimeProvider = time ?? TimeProvider.System;
        options.Endpoints.Add(new Uri(this[kind].Url));
        return new CoordinationClient(options);
    }
}
