namespace Coordination.Server.Elastic;

/// <summary>
/// The latest state of each process, by its peer URL. Processes report to all members, so a new leader already has the states. Nothing is
/// stored. Thread-safe.
/// </summary>
internal sealed class ProcessReports(TimeProvider time)
{
    /// <summary>The number of processes that are remembered. Reports of further ones are ignored.</summary>
    private const int ProcessesMax = 10_000;

    /// <summary>The time for which a report is valid. Processes repeat it every second.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(3);

    /// <summary>
    /// A leaving process sends no reports while it transfers leaderships or closes its node. If it seemed to stay in that time, the leader
    /// would remove its successor.
    /// </summary>
    private static readonly TimeSpan LeavingLifetime = TimeSpan.FromSeconds(30);

    /// <summary>The time for which the last report of a stopped process is valid.</summary>
    private static readonly TimeSpan StoppedLifetime = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Report> _reports = new(StringComparer.Ordinal);

    /// <summary>Records a report, and returns the state. A leaving process that was released stays stopped.</summary>
    /// <param name="address">The peer URL of the process.</param>
    /// <param name="state">Its state.</param>
    /// <param name="place">Its zone and machine; null to keep them.</param>
    public ProcessState Record(string address, ProcessState state, ProcessPlace? place = null)
    {
        var now = time.GetTimestamp();
        lock (_lock)
        {
            var known = FindLocked(address);
            if (known is null)
            {
                RemoveExpiredLocked();
            }

            state = known?.State == ProcessState.Stopped && state == ProcessState.Leaving ? ProcessState.Stopped : state;
            if (known is not null || _reports.Count < ProcessesMax)
            {
                _reports[address] = new Report(
                    state, place ?? known?.Place ?? ProcessPlace.Unknown, known?.State == state ? known.Since : now, now);
            }

            return state;
        }
    }

    /// <summary>Returns the state of a process, and for how long it has had it.</summary>
    public (ProcessState State, TimeSpan Duration) Get(string address)
    {
        lock (_lock)
        {
            return FindLocked(address) is { } report ? (report.State, time.GetElapsedTime(report.Since)) : default;
        }
    }

    /// <summary>Returns the place in the last report of a process, even if that has expired; null if there is none.</summary>
    public ProcessPlace? FindPlace(string address)
    {
        lock (_lock)
        {
            return _reports.GetValueOrDefault(address)?.Place;
        }
    }

    /// <summary>Returns the processes that stand by, the newest first: a rolling deploy replaces the old ones next.</summary>
    public IReadOnlyList<Standby> GetStandbys()
    {
        lock (_lock)
        {
            return
            [
                .. from report in _reports
                   where report.Value.State == ProcessState.Standby && IsValid(report.Value)
                   orderby report.Value.Since descending
                   select new Standby(report.Key, report.Value.Place),
            ];
        }
    }

    private Report? FindLocked(string address) => _reports.TryGetValue(address, out var report) && IsValid(report) ? report : null;

    private void RemoveExpiredLocked()
    {
        foreach (var (address, _) in _reports.Where(report => !IsValid(report.Value)).ToList())
        {
            _reports.Remove(address);
        }
    }

    private bool IsValid(Report report) => time.GetElapsedTime(report.Received) < report.State switch
    {
        ProcessState.Stopped => StoppedLifetime,
        ProcessState.Leaving => LeavingLifetime,
        _ => Lifetime,
    };

    private sealed record Report(ProcessState State, ProcessPlace Place, long Since, long Received);
}
