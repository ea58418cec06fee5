using Coordination.Benchmarks.Load.Measuring;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Benchmarks.Sites;

/// <summary>
/// Renews leases over many connections, at an even rate. Each renewal is a separate message, as if each instance were a process.
/// </summary>
internal sealed class Heartbeats(Site site, int leases, int connections, TimeSpan period)
{
    private readonly long[] _leases = new long[leases];
    private long _answered;

    /// <summary>Gets the number of renewals that were answered.</summary>
    public long Answered => Interlocked.Read(ref _answered);

    /// <summary>Opens the connections. The renewals end with the site.</summary>
    public Task StartAsync() => site.RepeatAsync(connections, async number =>
    {
        var stream = new Lease.LeaseClient(site.Connect()).LeaseKeepAlive(cancellationToken: site.Ending);
        await stream.RequestStream.WriteAsync(new LeaseKeepAliveRequest(), site.Ending);
        await stream.ResponseStream.MoveNext(site.Ending);
        _ = SendAsync(stream.RequestStream, number);
        _ = ReceiveAsync(stream.ResponseStream);
    });

    /// <summary>Renews a lease from now on.</summary>
    public void Add(int number, long lease) => Volatile.Write(ref _leases[number], lease);

    private async Task SendAsync(IClientStreamWriter<LeaseKeepAliveRequest> stream, int first)
    {
        var interval = period * connections / leases;
        await Interval.PassAsync(interval * first / connections, site.Ending);
        using var timer = new PeriodicTimer(interval);
        for (var next = first; await timer.WaitForNextTickAsync(site.Ending); next = (next + connections) % leases)
        {
            if (Volatile.Read(ref _leases[next]) is not 0 and var lease)
            {
                await stream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, CancellationToken.None);
            }
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<LeaseKeepAliveResponse> stream)
    {
        while (await stream.MoveNext(CancellationToken.None))
        {
            Interlocked.Increment(ref _answered);
        }
    }
}
