namespace Coordination.Consul;

/// <summary>Keeps a client for each user of a host that is not a member. The members check the credentials. Thread-safe.</summary>
/// <param name="createOptions">Returns the options of the host's own client.</param>
internal sealed class RemoteUsers(Func<CoordinationClientOptions> createOptions) : IAsyncDisposable
{
    /// <summary>Each client has connections. Beyond this number, the one that was unused for the longest time is closed.</summary>
    private const int ClientsMax = 256;

    /// <summary>
    /// Sent for requests without a token. Otherwise, the members would take the user from the client certificate of the host. They ignore
    /// it while authentication is disabled.
    /// </summary>
    private const string NoToken = "none";

    private readonly Lock _lock = new();
    private readonly Dictionary<Credentials, (CoordinationClient Client, long Use)> _clients = [];
    private long _uses;

    public async ValueTask<CoordinationClient> GetAsync(Credentials credentials)
    {
        CoordinationClient client;
        (CoordinationClient Client, long Use) oldest = default;
        lock (_lock)
        {
            client = _clients.TryGetValue(credentials, out var known) ? known.Client : Create(credentials);
            _clients[credentials] = (client, ++_uses);
            if (_clients.Count > ClientsMax)
            {
                _clients.Remove(_clients.MinBy(static pair => pair.Value.Use).Key, out oldest);
            }
        }

        if (oldest.Client is not null)
        {
            await oldest.Client.DisposeAsync();
        }

        return client;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        CoordinationClient[] clients;
        lock (_lock)
        {
            clients = [.. _clients.Values.Select(static known => known.Client)];
            _clients.Clear();
        }

        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    private CoordinationClient Create(Credentials credentials)
    {
        var options = createOptions();
        options.HasOnlyGivenUser = true;
        options.UserName = credentials.User?.Name;
        options.Password = credentials.User?.Password;
        options.Token = credentials is { User: null, Text.Length: > 0 } ? credentials.Text : NoToken;
        return new CoordinationClient(options);
    }
}
