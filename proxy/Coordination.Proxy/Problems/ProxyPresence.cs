using Coordination.Formats;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Keeps a key that outlives this proxy's report, so that the verdict can name a proxy that has crashed or is cut off. A proper stop
/// deletes the key, and a restarted proxy replaces it. Only the program has <c>settings</c>.
/// </summary>
internal sealed class ProxyPresence(ProxyIdentity self, IOptions<CoordinationProxyOptions> options, ProxySettings? settings = null)
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromDays(1);

    /// <summary>Writes the key in the background, because a refusal must not delay the reports. Disposal deletes it.</summary>
    public IAsyncDisposable Announce(ServedRegistry registry, CancellationToken stoppingToken)
    {
        // Proxies on one machine differ in their ports or state files.
        object?[] traits = [options.Value.StateFile, .. settings?.Listen ?? [], .. settings?.Admin ?? []];
        var name = $"{new ExpectedKeys(registry.Prefix).Proxies}{ProxyIdentity.Machine}-{(uint)StableHash.Of(string.Join(' ', traits)):x8}";
        var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        return new Announcement(ReportKeys.CreateAsync(registry, name, TimeToLive, self.Id, static _ => { }, end.Token), end);
    }

    private sealed class Announcement(Task<KeptKey> writing, CancellationTokenSource end) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await end.CancelAsync();
            await ((Task)writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            end.Dispose();
            if (writing.IsCompletedSuccessfully)
            {
                await (await writing).DisposeAsync();
            }
        }
    }
}
