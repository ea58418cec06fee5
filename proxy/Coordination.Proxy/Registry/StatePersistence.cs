using System.Threading.Channels;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Writes the state file when the applied state changes, and reads it when the host starts. Errors are logged and do not stop the proxy. A
/// slow disk does not delay plans: one loop writes only the newest state, and pauses after each write.
/// </summary>
internal sealed partial class StatePersistence(
    IOptions<CoordinationProxyOptions> options, TimeProvider time, ILogger<StatePersistence> logger)
{
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly StateFile? _file = options.Value.StateFile is { Length: > 0 } path ? new StateFile(path) : null;
    private readonly LogThrottle _throttle = new(logger, time);
    private readonly Channel<RegistrySnapshot> _newest = Channel.CreateBounded<RegistrySnapshot>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
    private RegistrySnapshot? _written;
    private volatile bool _isReleased;

    /// <summary>Returns the state of the last run, or null.</summary>
    public RegistrySnapshot? Find()
    {
        try
        {
            var snapshot = _file?.Find();
            if (snapshot is not null)
            {
                Log.Restored(logger, snapshot.Services.Count, _file!.Path);
            }

            return _written = snapshot;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Log.CannotRead(logger, _file!.Path, unreadable.Message);
            return null;
        }
    }

    /// <summary>Schedules a write of the current state. A newer state replaces it.</summary>
    public void Keep(RegistrySnapshot snapshot) => _newest.Writer.TryWrite(snapshot);

    /// <summary>Stops writing, because another process now uses the file.</summary>
    public void Release() => _isReleased = true;

    /// <summary>Writes until it is cancelled, and then the last scheduled state.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var snapshot in _newest.Reader.ReadAllAsync(cancellationToken))
            {
                Write(snapshot);
                await Task.Delay(Pause, time, cancellationToken);
            }
        }
        finally
        {
            if (_newest.Reader.TryRead(out var last))
            {
                Write(last);
            }
        }
    }

    /// <summary>Writes the state if it differs from the file.</summary>
    private void Write(RegistrySnapshot snapshot)
    {
        if (_file is null || _isReleased || snapshot.IsSame(_written))
        {
            return;
        }

        try
        {
            _file.Write(snapshot);
            _written = snapshot;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (_throttle.Allows())
            {
                Log.CannotWrite(logger, _file.Path, failure.Message);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7050, Level = LogLevel.Information,
            Message = "loaded {Services} services from {Path}; they apply until the registry responds")]
        public static partial void Restored(ILogger logger, int services, string path);

        [LoggerMessage(EventId = 7051, Level = LogLevel.Warning, Message = "the state file {Path} is not used: {Reason}")]
        public static partial void CannotRead(ILogger logger, string path, string reason);

        [LoggerMessage(EventId = 7052, Level = LogLevel.Warning, Message = "the state file {Path} cannot be written: {Reason}")]
        public static partial void CannotWrite(ILogger logger, string path, string reason);
    }
}
