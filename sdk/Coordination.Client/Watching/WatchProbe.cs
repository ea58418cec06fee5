using System.Diagnostics;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Ends the urgent watches of an endpoint whose server is frozen. To a watch, such a server looks like one without changes, and servers do
/// not allow frequent pings. So one small request per second checks the server for all these watches. Thread-safe.
/// </summary>
/// <param name="endpoint">The endpoint that the probe calls. A member lists the members from its own memory.</param>
/// <param name="timeout">The time for a response.</param>
internal sealed class WatchProbe(Endpoint endpoint, TimeSpan timeout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly HashSet<WatchConnection> _streams = [];
    private bool _isRunning;

    /// <summary>Grows with slow responses, so that the watches of a server that is only slow make progress.</summary>
    private TimeSpan _patience;

    public void Add(WatchConnection stream, Authenticator authenticator)
    {
        lock (_lock)
        {
            _streams.Add(stream);
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        _ = RunAsync(authenticator);
    }

    public void Remove(WatchConnection stream)
    {
        lock (_lock)
        {
            _streams.Remove(stream);
        }
    }

    private async Task RunAsync(Authenticator authenticator)
    {
        while (true)
        {
            // Use the system clock, because tests can stop the injected one.
            await Task.Delay(Interval, TimeProvider.System).ConfigureAwait(false);
            WatchConnection[] streams;
            lock (_lock)
            {
                streams = [.. _streams];
                if (streams.Length == 0)
                {
                    _isRunning = false;
                    return;
                }
            }

            if (await IsSilentAsync(authenticator).ConfigureAwait(false))
            {
                Array.ForEach(streams, static stream => stream.Abandon());
            }
        }
    }

    /// <summary>Uses the current token. That of a stream can have expired, and each refusal is an entry in the audit log.</summary>
    private async Task<bool> IsSilentAsync(Authenticator authenticator)
    {
        using var limit = new CancellationTokenSource(Timeout.InfiniteTimeSpan, TimeProvider.System);
        CallHeaders? headers = null;
        var began = Stopwatch.GetTimestamp();
        try
        {
            // The sign-in has its own timeout, and can be at another server.
            headers = await authenticator.HeadersAsync(endpoint, CancellationToken.None).ConfigureAwait(false);
            limit.CancelAfter(Durations.TimerDue(_patience > timeout ? _patience : timeout));
            using var call = endpoint.Cluster.MemberListAsync(new Etcd.MemberListRequest(), headers.Any, null, limit.Token);
            await call.ResponseAsync.ConfigureAwait(false);
            return false;
        }
        catch (Exception failure) when (CallFailure.IsBrokenStream(failure))
        {
            if (failure is RpcException refusal && headers is not null && CallFailure.IsTokenRejected(refusal.Status))
            {
                authenticator.Forget(headers);
            }

            // A refusal is a response, and the streams notice a broken connection themselves.
            return limit.IsCancellationRequested;
        }
        finally
        {
            _patience = (2 * Stopwatch.GetElapsedTime(began)) is var doubled && doubled < PatienceMax ? doubled : PatienceMax;
        }
    }
}
