using System.Diagnostics;
using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;

namespace Coordination.Ctl.Tests.Applications;

/// <summary>
/// One application with the default budgets floods three members in each way, while another holds a lock. The floods are larger than the
/// quota. The test prints the other's latency, but asserts none, because that depends on the machine.
/// </summary>
[Trait("Tier", "Long")]
public sealed class FloodTests
{
    private const int Senders = 16;
    private const int QuietSamples = 500;

    private static readonly ByteString Large = ByteString.CopyFrom(System.Security.Cryptography.RandomNumberGenerator.GetBytes(64 << 10));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_application_that_floods_takes_neither_the_lock_nor_the_space_of_another()
    {
        await using var servers = new ServerCluster(ServerCommand.Coordinator, size: 3)
        {
            FlagsOf = static _ => ["--bcrypt-cost=4", $"--quota-backend-bytes={256 << 20}"],
        };
        await servers.StartAll(Token);
        await CtlProgram.Run(servers.Url, "user", "add", "root:secret");
        await CtlProgram.Run(servers.Url, "auth", "enable");
        var root = servers.Url.Replace("://", "://root:secret@", StringComparison.Ordinal);
        await using var victim = SharedCluster.Connect((await CtlProgram.Run(root, "app", "add", "victim")).Split(',')[0]);
        var password = new Uri((await CtlProgram.Run(root, "app", "add", "flood")).Split(',')[0]).UserInfo.Split(':')[1];
        var channels = servers.Urls.Select(static url => GrpcChannel.ForAddress(url)).ToList();
        var calls = await Task.WhenAll(channels.Select(channel => SignInAsync(channel, password)));
        await using var held = await victim.Locks.AcquireAsync("victim/held", cancellationToken: Token);
        List<IDisposable> leaked = [.. channels];
        try
        {
            await MeasureAsync(victim, held, Task.CompletedTask);
            Print("before", await MeasureAsync(victim, held, Task.CompletedTask));
            await FloodAsync(
                "leases", 190_000, i => new Lease.LeaseClient(calls[i % 3]).LeaseGrantAsync(new() { TTL = 3600 }).ResponseAsync);
            await FloodAsync("bytes", 5_000, i => PutAsync(calls[i % 3], $"flood/{i}"));
            await FloodAsync("history", 5_000, i => PutAsync(calls[i % 3], "flood/0"));
            await FloodAsync("watches", 120, i => WatchAsync(calls[0], watches: 100, leaked));
            await FloodAsync("streams", 2_000, i => WatchAsync(calls[1], watches: 1, leaked));
            Print("eviction", await MeasureAsync(victim, held, CtlProgram.Run(root, "app", "evict", "flood")));
        }
        finally
        {
            leaked.ForEach(static call => call.Dispose());
        }

        Assert.Empty(await CtlProgram.Run(root, "alarm", "list"));
        await Eventually.Holds(async () => (await CtlProgram.Run(root, "app", "budget", "flood")).Split('\n')
            .Count(static row => row.Split('\t') is ["leases" or "streams" or "watches", "0", ..]) == 3);

        async Task FloodAsync(string budget, int requests, Func<int, Task> send)
        {
            var refused = 0;
            var flood = Parallel.ForAsync(0, requests, new ParallelOptions { MaxDegreeOfParallelism = Senders }, async (i, _) =>
            {
                try
                {
                    await send(i);
                }
                catch (RpcException refusal) when (refusal.Status.Detail.Contains($"budget flood {budget}=", StringComparison.Ordinal))
                {
                    Interlocked.Increment(ref refused);
                }
                catch (RpcException busy) when (busy.StatusCode == StatusCode.Unavailable)
                {
                    // A busy machine can cause an election.
                }
            });
            Print($"{budget} flood", await MeasureAsync(victim, held, flood));
            Assert.InRange(refused, 1, requests - 1);
        }
    }

    /// <summary>Takes a lock, writes through the held one, and releases the first, until the work ends. It also renews a lease.</summary>
    private static async Task<string> MeasureAsync(CoordinationClient victim, ILockHandle held, Task work)
    {
        List<TimeSpan> rounds = [], renewals = [];
        await using var session = await victim.Leases.OpenSessionAsync(TimeSpan.FromMinutes(1), Token);
        while (work == Task.CompletedTask ? rounds.Count < QuietSamples : !work.IsCompleted || rounds.Count == 0)
        {
            var began = Stopwatch.GetTimestamp();
            await using (await victim.Locks.AcquireAsync("victim/busy", cancellationToken: Token))
            {
                try
                {
                    await held.PutAsync("victim/data", "value", cancellationToken: Token);
                }
                catch (OutcomeUnknownException)
                {
                    // An election. The next write fails if the lock is lost.
                }
            }

            rounds.Add(Stopwatch.GetElapsedTime(began));
            began = Stopwatch.GetTimestamp();
            await victim.Leases.RenewAsync(session.Id, Token);
            renewals.Add(Stopwatch.GetElapsedTime(began));
        }

        await work;
        await held.PutAsync("victim/data", "still held", cancellationToken: Token);
        return $"{rounds.Count} rounds, {Describe(rounds)}; renewals {Describe(renewals)}";
    }

    private static string Describe(List<TimeSpan> times)
    {
        times.Sort();
        return $"p50 {times[times.Count / 2].TotalMilliseconds:0.0} ms, p99 {times[times.Count * 99 / 100].TotalMilliseconds:0.0} ms";
    }

    private static void Print(string phase, string figures) => TestContext.Current.TestOutputHelper!.WriteLine($"{phase}: {figures}");

    private static async Task<CallInvoker> SignInAsync(GrpcChannel channel, string password)
    {
        var signedIn = await new Auth.AuthClient(channel).AuthenticateAsync(new() { Name = "flood", Password = password });
        return channel.Intercept(metadata =>
        {
            metadata.Add("token", signedIn.Token);
            return metadata;
        });
    }

    private static Task<PutResponse> PutAsync(CallInvoker calls, string key) =>
        new KV.KVClient(calls).PutAsync(new() { Key = ByteString.CopyFromUtf8(key), Value = Large }).ResponseAsync;

    /// <summary>Opens a stream with watches, and leaves it open.</summary>
    private static async Task WatchAsync(CallInvoker calls, int watches, List<IDisposable> leaked)
    {
        var call = new Watch.WatchClient(calls).Watch();
        lock (leaked)
        {
            leaked.Add(call);
        }

        for (var i = 0; i < watches; i++)
        {
            // If the stream is refused, the read has the reason.
            var sending = call.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8("flood/idle") } });
            await Task.WhenAny(sending);
            await call.ResponseStream.MoveNext(Token);
            if (call.ResponseStream.Current.Canceled)
            {
                throw new RpcException(new Status(StatusCode.ResourceExhausted, call.ResponseStream.Current.CancelReason));
            }
        }
    }
}
