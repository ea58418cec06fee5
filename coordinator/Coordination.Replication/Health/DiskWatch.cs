using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Health;

/// <summary>The state of a member's disks at a tick.</summary>
/// <param name="Waited">How long the oldest operation has waited; zero without one.</param>
/// <param name="Folder">The folder that it writes to.</param>
/// <param name="LastSync">The duration of the log's last completed sync.</param>
internal readonly record struct DiskSample(TimeSpan Waited, string Folder, TimeSpan LastSync);

/// <summary>A disk operation that has not ended after an election timeout, and at least a second.</summary>
/// <param name="Folder">The folder that it writes to.</param>
/// <param name="IsHung">Whether it has taken five times as long.</param>
public sealed record DiskStall(string Folder, bool IsHung);

/// <summary>Detects and logs a stalled disk. Only the thread of the ticks uses it, except for <see cref="Stall"/>.</summary>
internal sealed partial class DiskWatch(TimeSpan tickInterval, int periodTicks, ILogger logger)
{
    private const int HungPeriods = 5;
    private const int PeakPeriods = 3;
    private const int LogPeriods = 10;

    private readonly TimeSpan _period = tickInterval * periodTicks;
    private volatile DiskStall? _stall;
    private TimeSpan _peak;
    private long _peakEndTick;
    private long _nextLogTick;
    private bool _isLogged;

    /// <summary>Gets the current stall, or null.</summary>
    public DiskStall? Stall => _stall;

    /// <summary>Gets how long the oldest operation has waited.</summary>
    public TimeSpan Waited { get; private set; }

    /// <inheritdoc cref="HealthReport.DiskLatency"/>
    public TimeSpan Latency { get; private set; }

    /// <summary>Gets a value that indicates whether a stall may be beginning.</summary>
    public bool IsSuspect => Waited >= _period / 4;

    public void OnTick(long tick, DiskSample sample)
    {
        // Time without ticks does not count: the process was paused, and the disk may have responded long ago.
        Waited = sample.Waited < Waited + tickInterval ? sample.Waited : Waited + tickInterval;
        if (Waited >= _peak || tick >= _peakEndTick)
        {
            (_peak, _peakEndTick) = (Waited, tick + (PeakPeriods * (long)periodTicks));
        }

        Latency = _peak > sample.LastSync ? _peak : sample.LastSync;
        var before = _stall;
        _stall = Waited < _period ? null : new DiskStall(sample.Folder, Waited >= HungPeriods * _period);
        if (_stall is not null && tick >= _nextLogTick)
        {
            (_isLogged, _nextLogTick) = (true, tick + (LogPeriods * (long)periodTicks));
            LogStalled(logger, sample.Folder);
        }
        else if (_stall is null && before is not null && _isLogged)
        {
            _isLogged = false;
            LogResponding(logger, before.Folder);
        }
    }

    [LoggerMessage(
        8100, LogLevel.Warning,
        "the disk of {Folder} is stalled: a write has not completed. Members with faster disks take over if they are a majority. Check"
        + " the device and the kernel's log")]
    private static partial void LogStalled(ILogger logger, string folder);

    [LoggerMessage(8101, LogLevel.Information, "the disk of {Folder} responds again")]
    private static partial void LogResponding(ILogger logger, string folder);
}
