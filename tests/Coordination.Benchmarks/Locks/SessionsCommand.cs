using System.Security.Cryptography.X509Certificates;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.V1;

namespace Coordination.Benchmarks.Locks;

/// <summary>The "sessions" command: the memory and the threads of a member for idle sessions with TLS and a registration each.</summary>
internal static class SessionsCommand
{
    private const int Sessions = 10_000;

    /// <summary>The sessions before the first measurement, so that it includes the compiled code.</summary>
    private const int WarmUpSessions = 1_000;
    private const int OpenedTogether = 8;

    public static Task<int> RunAsync(string coordinator) => Interruption.RunAsync(async cancellation =>
    {
        var folder = Directory.CreateTempSubdirectory("sessions-");
        List<ServerProcess> members = [];
        try
        {
            var setting = await new SecureCluster(Path.GetFullPath(coordinator), folder, members)
                .StartAsync(members: 1, ["streams=100000", "leases=100000"], cancellation);
            X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.ImportFromPemFile($"{folder.FullName}/m0/data/pki/ca.pem");
            using var connections = new HttpMessageInvoker(
                new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } });
            await MeasureAsync(setting, connections, members[0].FindId()!.Value, cancellation);
        }
        finally
        {
            await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
            folder.Delete(recursive: true);
        }
    });

    private static async Task MeasureAsync(string setting, HttpMessageInvoker connections, int member, CancellationToken cancellation)
    {
        await using var client = new CoordinationClient(setting);
        var address = new Uri(setting);
        var hello = new SessionHello { User = SecureCluster.Application, Password = address.UserInfo.Split(':')[1] };
        List<Task> beats = [await OpenAsync()];
        var (before, after) = (await GrowAsync(WarmUpSessions), await GrowAsync(Sessions));
        Console.WriteLine(FormattableString.Invariant(
            $"{(after.Bytes - before.Bytes) / 1e3 / Sessions:F1} kB per session; {before.Threads} threads before, {after.Threads} after"));

        async Task<(long Bytes, int Threads)> GrowAsync(int count)
        {
            await Console.Error.WriteLineAsync($"opening {count} sessions", CancellationToken.None);
            foreach (var group in Enumerable.Range(0, count).Chunk(OpenedTogether))
            {
                beats.AddRange(await Task.WhenAll(group.Select(_ => OpenAsync())));
            }

            await await Task.WhenAny([.. beats, Interval.PassAsync(IdleSession.TimeToLive / 2, cancellation)]);
            return (ProcessUsage.Read([member]).PrivateBytes, Directory.GetDirectories($"/proc/{member}/task").Length);
        }

        async Task<Task> OpenAsync()
        {
            var lease = await client.Leases.GrantAsync(IdleSession.TimeToLive, cancellationToken: cancellation);
            var session = new IdleSession(lease.Id.Value);
            hello = await session.OpenAsync(address, connections, hello, cancellation) is [_, ..] token ? new() { Token = token } : hello;
            return session.BeatAsync(cancellation);
        }
    }
}
