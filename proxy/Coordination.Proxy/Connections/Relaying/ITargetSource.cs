using System.Net;

namespace Coordination.Proxy;

/// <summary>Selects the targets of connections. Any thread.</summary>
internal interface ITargetSource
{
    /// <summary>Returns the next target; null if none is left.</summary>
    /// <param name="client">The client's address.</param>
    /// <param name="tried">The targets that did not accept the connection.</param>
    IRelayTarget? Choose(IPAddress client, IReadOnlyList<IRelayTarget> tried);

    /// <summary>Like <see cref="Choose"/>, but can wait for a target.</summary>
    ValueTask<IRelayTarget?> ChooseAsync(IPAddress client, IReadOnlyList<IRelayTarget> tried, CancellationToken cancellationToken) =>
        new(Choose(client, tried));

    /// <summary>Records the result of a client's connection, after all attempts.</summary>
    void Report(RelayOutcome outcome)
    {
    }
}
