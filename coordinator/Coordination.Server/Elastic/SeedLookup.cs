using System.Net;
using System.Net.Sockets;

namespace Coordination.Server.Elastic;

/// <summary>
/// Finds the addresses of the seeds. A lookup can take longer than a search for members, for example if the first name server is down. It
/// then continues in the background, and searches use the result of the previous one. Thread-safe.
/// </summary>
internal sealed class SeedLookup(Func<CancellationToken, Task<IEnumerable<Uri>>> findSeeds, TimeProvider time)
{
    /// <summary>How long a search waits for current addresses.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Resolvers wait 5 seconds for each name server.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private Task _lookup = Task.CompletedTask;
    private volatile Result _latest = new([], IsComplete: false, "the lookup of the seeds has not finished yet");

    /// <summary>Starts a lookup unless one is running, and returns the latest result. A cancellation only ends the wait.</summary>
    public async Task<Result> FindAsync(CancellationToken cancellationToken)
    {
        Task lookup;
        lock (_lock)
        {
            lookup = _lookup = _lookup.IsCompleted ? Task.Run(LookUpAsync, CancellationToken.None) : _lookup;
        }

        await lookup.WaitAsync(Patience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _latest;
    }

    /// <summary>Returns every address of a name, because only some of the processes are members.</summary>
    private static async Task<Result> ResolveAsync(Uri seed, CancellationToken limit)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(seed.DnsSafeHost, limit);
            var servers = addresses.Select(address => (new Uri($"{seed.Scheme}://{new IPEndPoint(address, seed.Port)}"), seed.Authority));
            return new([.. servers], IsComplete: true, Problem: null);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException or OperationCanceledException)
        {
            // A name server that does not respond has not said that there is no cluster.
            var isUnknown = failure is OperationCanceledException or SocketException { SocketErrorCode: SocketError.TryAgain };
            return new([], IsComplete: !isUnknown, $"{seed.Host} has no address ({failure.Message.TrimEnd('.')})");
        }
    }

    private async Task LookUpAsync()
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        try
        {
            var seeds = await findSeeds(limit.Token).WaitAsync(limit.Token);
            var found = await Task.WhenAll(seeds.Select(seed => ResolveAsync(seed, limit.Token)));
            var problem = found.Select(static seed => seed.Problem).OfType<string>().FirstOrDefault();
            _latest = new([.. found.SelectMany(static seed => seed.Servers)], found.All(static seed => seed.IsComplete), problem);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The application's seed function can throw anything.
            var reason = limit.IsCancellationRequested ? $"no result after {Timeout.TotalSeconds} seconds" : failure.Message.TrimEnd('.');
            _latest = new([], IsComplete: false, $"the seeds could not be found ({reason})");
        }
    }

    /// <summary>The result of a lookup.</summary>
    /// <param name="Servers">The URL of each address, and the name of its seed for TLS.</param>
    /// <param name="IsComplete">False if the seeds are not known, so a cluster may exist although no server responds.</param>
    /// <param name="Problem">Why addresses are missing; null if none are.</param>
    public sealed record Result(IReadOnlyList<(Uri Url, string Host)> Servers, bool IsComplete, string? Problem);
}
