using System.Diagnostics.Metrics;
using Grpc.Core;

namespace Coordination.Api.Calls;

/// <summary>Counts the calls of one method, without locks. Thread-safe.</summary>
/// <param name="service">The full name of the service.</param>
/// <param name="method">The name of the method.</param>
/// <param name="type">The kind of method.</param>
/// <param name="times">Records how long calls take; null when that is not measured.</param>
internal sealed class MethodCounters(string service, string method, MethodType type, Histogram<double>? times = null)
{
    private static readonly int StatusCodes = (int)StatusCode.Unauthenticated + 1;

    private readonly long[] _handled = new long[StatusCodes];
    private long _started;
    private long _received;
    private long _sent;
    private long _receivedBytes;
    private long _sentBytes;
    private long _time;

    public string Service => service;

    public string Method => method;

    /// <summary>The kind of method, in the words of etcd's metrics.</summary>
    public string Type { get; } = type switch
    {
        MethodType.Unary => "unary",
        MethodType.ClientStreaming => "client_stream",
        MethodType.ServerStreaming => "server_stream",
        _ => "bidi_stream",
    };

    public long Started => Volatile.Read(ref _started);

    /// <summary>A unary call has one message in, since it does not start without.</summary>
    public long Received => type == MethodType.Unary ? Started : Volatile.Read(ref _received);

    /// <summary>A unary call has one message out if it succeeds.</summary>
    public long Sent => type == MethodType.Unary ? Handled(StatusCode.OK) : Volatile.Read(ref _sent);

    /// <summary>Gets the size of all received messages.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>Gets the size of all sent messages.</summary>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>Gets the duration of all unary calls that have ended, in the unit of the clock's timestamps.</summary>
    public long Time => Volatile.Read(ref _time);

    /// <summary>Gets the labels of the method's metrics.</summary>
    public KeyValuePair<string, object?>[] Tags => field ??=
        [new("grpc_type", Type), new("grpc_service", service), new("grpc_method", method)];

    /// <summary>Gets a value that indicates whether <see cref="OnTook"/> does anything.</summary>
    public bool IsTimed => times is not null;

    public long Handled(StatusCode code) => Volatile.Read(ref _handled[(int)code]);

    public void OnStarted() => Interlocked.Increment(ref _started);

    public void OnReceived() => Interlocked.Increment(ref _received);

    public void OnSent(int messages = 1) => Interlocked.Add(ref _sent, messages);

    public void OnReceivedBytes(long bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    public void OnSentBytes(long bytes) => Interlocked.Add(ref _sentBytes, bytes);

    public void AddTime(long time) => Interlocked.Add(ref _time, time);

    public void OnTook(TimeSpan duration) => times?.Record(duration.TotalSeconds, Tags);

    public void OnHandled(StatusCode code) => Interlocked.Increment(ref _handled[(int)code]);
}
