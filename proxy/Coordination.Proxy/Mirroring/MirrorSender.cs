using System.Net.Sockets;
using Microsoft.Extensions.Hosting;

namespace Coordination.Proxy;

/// <summary>
/// Sends copies of requests and discards the responses. The number of pending copies and their duration are limited, so that a slow target
/// service does not affect the original requests. Any thread.
/// </summary>
internal sealed class MirrorSender(IHostApplicationLifetime lifetime, TimeProvider time, ProxyMetrics metrics)
{
    /// <summary>The maximum number of pending copies, including those whose original request is still being read.</summary>
    public const int CopiesMax = 128;

    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    private readonly ConnectionPlaces _places = new(CopiesMax);

    /// <summary>Reserves a copy, which <see cref="Send"/> or <see cref="Drop"/> releases; false if the maximum is reached.</summary>
    public bool TryEnter() => _places.TryEnter();

    /// <summary>Releases a reserved copy without sending it.</summary>
    public void Drop(string service, MirrorOutcome outcome)
    {
        _places.Leave();
        metrics.OnMirrored(service, outcome);
    }

    /// <summary>Sends a copy in the background.</summary>
    public void Send(string service, HttpMessageInvoker client, HttpRequestMessage copy) => _ = SendAsync(service, client, copy);

    private async Task SendAsync(string service, HttpMessageInvoker client, HttpRequestMessage copy)
    {
        await Task.Yield();
        ObservedBody.Leave();
        using var limit = new CancellationTokenSource(TimeMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, lifetime.ApplicationStopping);
        var outcome = MirrorOutcome.Failed;
        try
        {
            using var response = await client.SendAsync(copy, either.Token);
            await response.Content.CopyToAsync(Stream.Null, either.Token);
            outcome = MirrorOutcome.Answered;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException or IOException or SocketException)
        {
            // The metric counts it as failed.
        }
        finally
        {
            copy.Dispose();
            Drop(service, outcome);
        }
    }
}
