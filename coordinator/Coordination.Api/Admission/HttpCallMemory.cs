using Coordination.Api.Applications;
using Coordination.Api.Requests.Work;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>The memory of a call that has arrived by gRPC or HTTP. Thread-safe.</summary>
internal sealed class HttpCallMemory(ClientMemory memory, int copies, IFeatureCollection features) : CallMemory(memory, copies)
{
    /// <summary>The copies of a value that a recipe decodes to text, and encodes again.</summary>
    public const int RecipeCopies = 8;

    /// <summary>A connection leaves a third of what it has, so it gets at most three quarters of what the others leave.</summary>
    private const int SparedPart = 3;

    private const int CallBytes = 10 << 10;
    private const int StreamBytes = 12 << 10;

    /// <summary>The memory for ordinary headers, which is part of <see cref="StreamBytes"/>.</summary>
    private const int IncludedHeaderBytes = 2 << 10;

    private readonly Lock _lock = new();
    private ConnectionMemory? _connection;
    private ApplicationAccount? _application;
    private int _bytes;
    private long _watchBytes;
    private bool _isSession;

    public override long SparedBytes => Math.Max((_connection?.Bytes ?? 0) / SparedPart, SparedDataBytes);

    /// <remarks>Limits an application to half of the memory that other clients are not using.</remarks>
    public override long SparedDataBytes => _application?.WatchBytes ?? 0;

    public override bool HasBacklog => _connection?.Buffers?.HasBacklog == true;

    /// <summary>Gets or sets the request whose response can be a <see cref="StreamedRange"/>; null for none.</summary>
    public RangeRequest? StreamableRequest { get; set; }

    /// <summary>Gets or sets the keys of the response, if they are read while it is sent.</summary>
    public StreamedRange? Streamed { get; set; }

    public CancellationToken Aborted => features.GetRequiredFeature<IHttpRequestLifetimeFeature>().RequestAborted;

    /// <summary>Counts this stream of renewals and its connection as a session, until the call ends.</summary>
    public void BeginSession()
    {
        lock (_lock)
        {
            _isSession = _isSession || (_bytes > 0 && _connection?.TryBeginSession(_bytes) == true);
        }
    }

    /// <summary>Counts the watches and waits of this call, with their messages, for an application.</summary>
    public void ChargeTo(ApplicationAccount application)
    {
        lock (_lock)
        {
            if (_application is null)
            {
                _application = application;
                application.AddWatchBytes(_watchBytes);
            }
        }
    }

    /// <summary>Reserves the memory of the call itself, or returns false.</summary>
    public bool TryOpen(MemoryUse use)
    {
        var bytes = use == MemoryUse.Call ? CallBytes : StreamBytes + Math.Max(0, MeasureHeaders() - IncludedHeaderBytes);
        _connection = features.Get<ConnectionMemory>();

        // Many connections can use up the memory for streams. A quiet one must still be able to renew its leases.
        use = use == MemoryUse.Stream && _connection?.Bytes <= 2 * CallBytes ? MemoryUse.Call : use;
        _bytes = !HasBacklog && Memory.TryTake(use, bytes, SparedBytes) ? bytes : 0;
        _connection?.Add(_bytes);
        if (_bytes == 0)
        {
            Memory.ReportShortage();
        }

        return _bytes > 0;
    }

    public override void HoldSmallRequest(long bytes)
    {
        // Like streams, costly transactions leave a part of the memory to ordinary calls.
        if (!Memory.TryTake(bytes < ClientMemory.LargeBytesMin ? MemoryUse.Call : MemoryUse.Stream, bytes, SparedBytes))
        {
            Memory.ReportShortage();
            throw new RefusedException(Refusals.TooManyRequests);
        }

        _bytes += (int)bytes;
        _connection?.Add(bytes);
    }

    public override void OnReserved(bool isData, long growth)
    {
        base.OnReserved(isData, growth);
        _connection?.Add(isData ? 0 : growth);
        lock (_lock)
        {
            _watchBytes += growth;
            _application?.AddWatchBytes(growth);
        }
    }

    public override void Abort()
    {
        // Kestrel reuses the features for another request, so this one must not end in the meantime.
        lock (_lock)
        {
            if (_bytes > 0)
            {
                features.GetRequiredFeature<IHttpRequestLifetimeFeature>().Abort();
            }
        }
    }

    public override void Dispose()
    {
        lock (_lock)
        {
            if (_isSession)
            {
                _isSession = false;
                _connection!.EndSession();
            }

            Memory.Return(MemoryUse.Call, _bytes);
            _connection?.Add(-_bytes);
            _bytes = 0;
        }

        base.Dispose();
    }

    private int MeasureHeaders() => sizeof(char) * (features.Get<IHttpRequestFeature>()?.Headers
        .Sum(static header => header.Key.Length + header.Value.Sum(static value => value?.Length ?? 0)) ?? 0);
}
