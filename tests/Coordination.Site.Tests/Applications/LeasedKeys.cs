using Coordination.Client;

namespace Coordination.Site.Tests.Applications;

/// <summary>Leaves keys behind as crashed processes do, and checks that no key outlives its lease.</summary>
internal static class LeasedKeys
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(2);
    private static readonly string[] Abandoned = ["data/crashed/", "locks/data/crashed/", "tenants/a/crashed/"];
    private static readonly string[] All = [.. Abandoned, "locks/busy/", "locks/long/", "elections/", "services/orders/"];

    /// <summary>Writes keys in several partitions, with one lease that is never renewed.</summary>
    public static async Task Abandon(CoordinationClient client, CancellationToken cancellationToken)
    {
        var lease = await client.Leases.GrantAsync(TimeToLive, cancellationToken: cancellationToken);
        foreach (var prefix in Abandoned)
        {
            await client.KeyValues.PutAsync($"{prefix}{lease.Id.Value:x}", "", new PutOptions { Lease = lease.Id }, cancellationToken);
        }
    }

    /// <summary>Waits until the abandoned keys are gone, and until each other key is gone or has a lease that exists.</summary>
    public static async Task Check(CoordinationClient root)
    {
        List<KeyValue> keys = [];
        foreach (var prefix in All)
        {
            keys.AddRange((await Wait.For(() => root.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix)))).KeyValues);
        }

        foreach (var key in keys)
        {
            Assert.True(key.Lease != LeaseId.None, $"{key.Key} has lost its lease.");
            var isAbandoned = Abandoned.Any(prefix => key.Key.StartsWith(prefix));
            await Wait.While(async () =>
                (await root.KeyValues.GetAsync(key.Key)).KeyValue?.Lease != key.Lease
                || (!isAbandoned && await root.Leases.FindAsync(key.Lease) is not null)
                    ? null
                    : $"{key.Key} outlives its lease");
        }
    }
}
