using System.Security.Cryptography.X509Certificates;
using Coordination.Client;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>New certificates and a new CA in a cluster that is in use.</summary>
[Trait("Tier", "Long")]
public sealed class RenewalTests : IAsyncDisposable
{
    private readonly Site _site = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Certificates_are_renewed_while_members_run_and_after_all_have_expired()
    {
        await _site.StartAsync(3, "--certificate-lifetime=15s");
        await WaitForExpiryAsync();
        foreach (var machine in _site.Machines)
        {
            await _site.RunAsync($"--endpoints={machine.ClientUrl}", "put", "a", machine.Name);
        }

        await Task.WhenAll(_site.Machines.Select(static machine => machine.KillAsync()));
        await WaitForExpiryAsync();

        // The first member also renews its certificate while it waits for a quorum.
        await _site.First.LaunchAsync();
        await _site.First.WaitForAsync(() => ExpiryOf(_site.First) > DateTime.Now);
        await WaitForExpiryAsync();
        await Task.WhenAll(_site.Machines.Skip(1).Select(static machine => machine.StartAsync()));

        Assert.Equal("a\nm3", await _site.RunAsync($"--endpoints={_site.First.ClientUrl}", "get", "a"));
    }

    [Fact]
    public async Task The_CA_is_rotated_under_load_and_earlier_settings_and_tokens_keep_working()
    {
        await _site.StartAsync(3);
        var (setting, client) = await _site.AddApplicationAsync("tickets");
        await using var owned = client;
        await using var held = await client.Locks.AcquireAsync("tickets", cancellationToken: Cancelled);
        using var old = _site.First.ReadCertificate();
        using var stop = new CancellationTokenSource();
        var writes = WriteAsync(held, stop.Token);

        // As many as the manual promises.
        for (var rotations = 0; rotations < 5; rotations++)
        {
            await _site.RunAsync("ca", "rotate");
        }

        await stop.CancelAsync();
        Assert.Equal($"tickets/count\n{await writes}", await _site.RunAsync($"--endpoints={setting}", "get", "tickets/count"));
        await AssertRejectedAsync(old);
        await _site.Add().StartAsync(_site.Join);
        await _site.WaitForVotersAsync(4);

        await _site.RunAsync("context", "refresh");
        await _site.RunAsync("ca", "rotate", "--force");
        await _site.RunAsync("put", "a", "1");
    }

    [Fact]
    public async Task A_rotation_waits_for_a_member_that_is_down_and_survives_restarts()
    {
        await _site.StartAsync(3);
        using var old = _site.First.ReadCertificate();
        await _site.Machines[2].KillAsync();

        await Eventually.Returns(
            () => _site.TryAsync("ca", "rotate", "--wait=1s"),
            static run => run.Errors.Contains("waits for m3.", StringComparison.Ordinal));
        await using (var waiting = _site.Begin("ca", "rotate", "--wait=1h"))
        {
            await waiting.Prints("Waiting for m3.");
        }

        await _site.Machines[1].KillAsync();
        await _site.First.KillAsync();
        await Task.WhenAll(_site.Machines.Select(static machine => machine.StartAsync()));

        var current = await _site.RunAsync("ca", "show");
        await Eventually.Holds(() => _site.Machines.All(machine => machine.Read("ca.pem") == current));
        await AssertRejectedAsync(old);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static DateTime ExpiryOf(Machine machine)
    {
        using var certificate = machine.ReadCertificate();
        return certificate.NotAfter;
    }

    /// <summary>Writes through a lock, so that any error and a lost lock fail the test. Returns the last value.</summary>
    private static async Task<int> WriteAsync(ILockHandle held, CancellationToken stop)
    {
        var count = 0;
        do
        {
            await held.PutAsync("tickets/count", $"{++count}", cancellationToken: Cancelled);
        }
        while (!stop.IsCancellationRequested);

        return count;
    }

    private async Task WaitForExpiryAsync()
    {
        var last = _site.Machines.Max(ExpiryOf).AddSeconds(1);
        await Eventually.Holds(() => DateTime.Now > last);
    }

    private async Task AssertRejectedAsync(X509Certificate2 old)
    {
        using var current = _site.First.ReadCertificate();
        foreach (var machine in _site.Machines)
        {
            Assert.False(await machine.AcceptsAsMemberAsync(old));
            Assert.True(await machine.AcceptsAsMemberAsync(current));
        }
    }
}
