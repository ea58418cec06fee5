using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Applications;

/// <summary>Which clients use the credentials of one application, by the records of all members.</summary>
internal sealed class CredentialReport(ListUsageResponse response)
{
    /// <summary>The time after its last request for which a client without a stream counts as running.</summary>
    public const int IdleMinutesDefault = 10;

    private const int NamedMax = 20;

    public IEnumerable<CredentialUsage> Credentials => response.Applications.SelectMany(static application => application.Credentials);

    /// <summary>Gets a sentence about the members whose clients are unknown; null if all have reported.</summary>
    public string? Gap => response.OtherMembers is [_, ..] members
        ? $"The clients of these members are unknown, because they do not respond or need an upgrade: {string.Join(", ", members)}."
        : null;

    /// <summary>Returns null if the server records no clients.</summary>
    public static async Task<CredentialReport?> FindAsync(ApplicationStore store, string application) =>
        await store.Budgets.FindCredentialsAsync(application) is { ObservedMilliseconds: > 0 } found ? new CredentialReport(found) : null;

    /// <exception cref="CommandException">The server records no clients.</exception>
    public static async Task<CredentialReport> GetAsync(ApplicationStore store, string application) =>
        await FindAsync(store, application)
        ?? throw new CommandException(ExitCode.Error, "This server does not record the clients of credentials. Upgrade it first.");

    public CredentialUsage? Find(string user) => Credentials.FirstOrDefault(credential => credential.User == user);

    /// <summary>Returns a sentence that names the running clients of a user; null if it has none.</summary>
    public string? DescribeClients(string user, TimeSpan idle)
    {
        var clients = (Find(user)?.Clients ?? []).Where(client => client.Streams > 0 || client.IdleMilliseconds < idle.TotalMilliseconds)
            .Select(static client => $"{AddressOf(client)} ({(client.Streams > 0 ? "connected" : "recently")})")
            .Order(StringComparer.Ordinal).ToList();
        var more = clients.Count > NamedMax ? $", and {clients.Count - NamedMax} more" : "";
        return clients.Count == 0 ? null : $"The credential {user} is used by {string.Join(", ", clients.Take(NamedMax))}{more}.";
    }

    /// <summary>Returns the reasons why retiring some users could break a client.</summary>
    /// <param name="users">The users.</param>
    /// <param name="successor">The user that must have been used, which shows that its setting was deployed; null for none.</param>
    /// <param name="idle">The time for which the users must have been unused.</param>
    public List<string> FindObstacles(IEnumerable<string> users, string? successor, TimeSpan idle)
    {
        string?[] found =
        [
            .. users.Select(user => Find(user) is null ? $"Members do not record the clients of {user}." : DescribeClients(user, idle)),
            successor is not null && Find(successor) is not { Clients.Count: > 0 } ? $"No client has used {successor} yet." : null,
            Gap,
            response.ObservedMilliseconds < idle.TotalMilliseconds
                ? $"A member has started less than {ShortDuration.Write(idle)} ago, and does not know its earlier clients."
                : null,
        ];
        return [.. found.OfType<string>()];
    }

    public Listing List()
    {
        var listing = new Listing("credential", "password", "client", "streams", "idle seconds");
        foreach (var credential in Credentials)
        {
            foreach (var client in credential.Clients.OrderBy(static client => client.Address, StringComparer.Ordinal).DefaultIfEmpty())
            {
                listing.Add(
                    credential.User, credential.HasPassword, client is null ? null : AddressOf(client), new Cell(client?.Streams),
                    new Cell(client?.Streams > 0 ? 0 : client?.IdleMilliseconds / 1000));
            }
        }

        return listing;
    }

    private static string AddressOf(CredentialClient client) => client.Address.Length > 0 ? client.Address : "an unknown address";
}
