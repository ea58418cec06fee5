using Coordination.Client;
using Coordination.Proxy;
using Coordination.Server;

namespace Coordination.Tool.Grants;

/// <summary>Prints the command <c>coordctl app add</c> whenever the clients have needed another grant. Runs on the thread pool.</summary>
internal sealed class GrantReporter : IAsyncDisposable
{
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly UsedGrants _grants = new();
    private readonly CoordinationClient _client;
    private readonly Task _running;
    private string? _printed;

    /// <summary>The number of rounds that still read the routes. A registration is reported before it is applied, so it gets two.</summary>
    private int _routeReads;

    public GrantReporter(CoordinatorNode node)
    {
        _client = new CoordinationClient(node.ClientUrl.ToString());
        node.ObserveKeys(OnKey);
        _running = RunAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _running;
        await _client.DisposeAsync();
    }

    private void OnKey(string pattern, bool isWrite)
    {
        if (KeyGrants.Find(pattern, isWrite) is { } grant)
        {
            _grants.Add(grant);
            if (grant.StartsWith("register ", StringComparison.Ordinal))
            {
                Volatile.Write(ref _routeReads, 2);
            }
        }
    }

    private async Task RunAsync()
    {
        for (var isRunning = true; isRunning;)
        {
            isRunning = await _timer.WaitForNextTickAsync();
            if (Volatile.Read(ref _routeReads) > 0)
            {
                Interlocked.Decrement(ref _routeReads);
                await AddRoutesAsync();
            }

            if (_grants.FindCommand() is { } command && command != _printed)
            {
                _printed = command;
                await Console.Out.WriteLineAsync($"In production, the requests so far need: {command}");
            }
        }
    }

    private async Task AddRoutesAsync()
    {
        try
        {
            var preview = new RoutePreview(await RoutingSources.ReadAsync(_client.Root, ProxyDocument.NameDefault, CancellationToken.None));
            var claims =
                from used in preview.Routes
                where used.Route is { IsRemoved: false, IsFromDocument: false }
                from claim in RouteClaim.Of(used.Route)
                where !$"{claim}/".StartsWith($"/{used.Route.Service}/", StringComparison.OrdinalIgnoreCase)
                select $"serve {claim}";
            claims.ToList().ForEach(_grants.Add);
        }
        catch (CoordinationException failure)
        {
            await Console.Error.WriteLineAsync($"The grants for routes are unknown: {failure.Message}");
        }
    }
}
