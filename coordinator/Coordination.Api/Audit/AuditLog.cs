using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Threading.Channels;
using System.Threading.RateLimiting;
using Coordination.Api.Access;
using Coordination.Protocol.V1;
using Coordination.Replication;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Audit;

/// <summary>
/// The audit log of this member. Calls add entries to a queue before they respond, and wait only when it is full. One task writes the
/// entries, and a clean stop writes all of them. Thread-safe.
/// </summary>
internal sealed partial class AuditLog : IAsyncDisposable
{
    /// <summary>The number of entries that can wait for the disk. A large one counts once for each <see cref="EntryBytes"/>.</summary>
    private const int QueuedMax = 4096;

    private const int EntryBytes = 1024;

    /// <summary>The size in bytes from which entries are written, although there are more.</summary>
    private const int BatchBytes = 64 * 1024;

    private readonly Channel<Item> _queue = Channel.CreateBounded<Item>(new BoundedChannelOptions(QueuedMax) { SingleReader = true });
    private readonly ConcurrencyLimiter _room = new(new ConcurrencyLimiterOptions { PermitLimit = QueuedMax, QueueLimit = int.MaxValue });
    private readonly AsyncLocal<AuditOrigin?> _origin = new();
    private readonly PartitionReplica _home;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IAuditOutput? _output;
    private readonly Counter<long> _lost;
    private readonly Task _writing;

    public AuditLog(
        PartitionReplica home, TimeProvider time, IMeterFactory meters, ILogger<AuditLog> logger, IAuditOutput? output = null)
    {
        _home = home;
        _time = time;
        _logger = logger;
        _output = output;
        _lost = meters.Create(NodeMeter.Name).CreateCounter<long>(
            "coordination_audit_lost_total", null, "Writes of the audit log that failed.");

        // An alert could not notice the first failure of a counter that appears with it.
        _lost.Add(0);
        _writing = output is null ? Task.CompletedTask : Task.Run(() => WriteAsync(output));
    }

    /// <summary>Gets a value that indicates whether the audit log is enabled.</summary>
    public bool IsOn => _output is not null;

    /// <summary>Gets the current time.</summary>
    public DateTimeOffset Now => _time.GetUtcNow();

    /// <summary>Gets the current revision of the store.</summary>
    public long Revision => _home.View.Revision;

    /// <summary>Begins to observe a call of a client. Calls that a recipe makes for it are observed, too.</summary>
    /// <returns>The observed call; null while the audit log is disabled.</returns>
    public AuditedCall? Begin(string method, object? request, IFeatureCollection features)
    {
        if (_output is null)
        {
            return null;
        }

        _origin.Value = AuditOrigin.Of(method, features);
        return new AuditedCall(this, method, request, _origin.Value);
    }

    /// <summary>Begins to observe a call that a recipe makes in this process.</summary>
    /// <returns>The observed call; null while the audit log is disabled.</returns>
    public AuditedCall? BeginLocal(string method, object request, Caller caller) => _output is null
        ? null
        : new AuditedCall(this, method, request, _origin.Value) { Caller = caller };

    /// <summary>Adds an entry.</summary>
    public async ValueTask AddAsync(AuditEntry entry)
    {
        var room = await _room.AcquireAsync(Math.Min(1 + (entry.CalculateSize() / EntryBytes), QueuedMax)).ConfigureAwait(false);
        try
        {
            await _queue.Writer.WriteAsync(new Item(entry, null, room)).ConfigureAwait(false);
        }
        catch
        {
            // Only the writer would return the room otherwise.
            room.Dispose();
            throw;
        }
    }

    /// <summary>Reads the log with all entries that were added before.</summary>
    /// <returns>The lines; null if the log is not in a file.</returns>
    public async Task<IEnumerable<string>?> ReadAsync()
    {
        if (_output is not { IsReadable: true })
        {
            return null;
        }

        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _queue.Writer.WriteAsync(new Item(null, written)).ConfigureAwait(false);
        await written.Task.ConfigureAwait(false);
        return _output.ReadLines();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _queue.Writer.TryComplete();
        await _writing.ConfigureAwait(false);
        await _room.DisposeAsync().ConfigureAwait(false);
    }

    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types",
        Justification = "If this task ended, the queue would fill up, and every write of a client would wait forever.")]
    private async Task WriteAsync(IAuditOutput output)
    {
        var lines = new ArrayBufferWriter<byte>();
        while (await _queue.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            TaskCompletionSource? reader = null;
            var isWritten = false;
            try
            {
                // Here and not after the batch, because a failed one can leave an incomplete line.
                lines.ResetWrittenCount();
                while (reader is null && lines.WrittenCount < BatchBytes && _queue.Reader.TryRead(out var item))
                {
                    reader = item.Written;
                    item.Room?.Dispose();
                    if (item.Entry is not null)
                    {
                        AuditLine.Write(item.Entry, lines);
                    }
                }

                isWritten = lines.WrittenCount == 0 || output.Write(lines.WrittenSpan.ToArray());
            }
            catch (Exception)
            {
                // Reported below, like an output that fails.
            }

            if (!isWritten)
            {
                ReportLost();
            }

            reader?.SetResult();
        }
    }

    [SuppressMessage("Design", "CA1031:Do not catch general exception types", Justification = "The same as for WriteAsync.")]
    private void ReportLost()
    {
        try
        {
            _lost.Add(1);
            LogLost();
        }
        catch (Exception)
        {
            // A logger of the application has failed, or memory is exhausted.
        }
    }

    [LoggerMessage(3020, LogLevel.Error, "Entries of the audit log could not be written; check the disk and the permissions of the file.")]
    private partial void LogLost();

    /// <summary>An entry, or a reader who waits until all earlier ones are written.</summary>
    private readonly record struct Item(AuditEntry? Entry, TaskCompletionSource? Written, IDisposable? Room = null);
}
