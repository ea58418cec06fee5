using System.Diagnostics;
using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>Tests many handshakes that the proxy must refuse.</summary>
[Trait("Tier", "System")]
public sealed class UnknownNameTests
{
    private const string Host = "shop.test";
    private const int Handshakes = 10_000;

    [Fact(Explicit = true)]
    public async Task Ten_thousand_unknown_names_cause_no_order_and_use_no_memory_while_others_are_served()
    {
        await using var store = new TestStore();
        await using var pebble = new Pebble();
        await Task.WhenAll(store.InitializeAsync().AsTask(), pebble.InitializeAsync().AsTask());
        await using var site = new AcmeSite(store, pebble.DirectoryUrl, pebble.AuthorityFile);
        await site.Publish($"\"{Host}\", \"*.apps.test\"");
        var proxy = await site.Start(pebble.HttpPort);
        var serial = await AcmeSite.UntilServed(proxy, Host, pebble.Root);
        var (port, before, watch) = (new Uri(proxy.SecureUrl).Port, GC.GetTotalMemory(forceFullCollection: true), Stopwatch.StartNew());

        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = TestContext.Current.CancellationToken };
        await Parallel.ForAsync(0, Handshakes, options, async (number, _) =>
        {
            var protocol = number % 4 == 0 ? "acme-tls/1" : "h2";
            var refusal = await Assert.ThrowsAnyAsync<Exception>(
                () => AcmeSite.Handshake(port, $"n{number}.apps.test", pebble.Root, protocol));
            Assert.True(AcmeSite.IsRefusal(refusal), refusal.ToString());
            if (number % 100 == 0)
            {
                Assert.Equal(serial, await AcmeSite.Handshake(port, Host, pebble.Root));
            }
        });

        var growth = GC.GetTotalMemory(forceFullCollection: true) - before;
        TestContext.Current.TestOutputHelper!.WriteLine($"{watch.Elapsed.TotalSeconds:f1} s, the heap grew by {growth / 1024} KiB");
        Assert.Single(pebble.PayloadsOf(Pebble.NewOrder));
        Assert.InRange(growth, long.MinValue, 5 << 20);
    }
}
