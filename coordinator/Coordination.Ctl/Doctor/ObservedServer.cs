using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;

namespace Coordination.Ctl.Doctor;

/// <summary>A member or a proxy, with its metrics at the beginning and the end of an examination.</summary>
/// <param name="Name">The name of the member, or else the address.</param>
internal sealed record ObservedServer(string Name)
{
    private static readonly ServerMetrics None = new("");

    /// <summary>Gets the entry in the list of members; null for a proxy, or if the list is not known.</summary>
    public Member? Member { get; init; }

    /// <summary>Gets why the metrics could not be read at the end; null if they were.</summary>
    public string? Failure { get; init; }

    public ServerMetrics Before { get; init; } = None;

    public ServerMetrics Now { get; init; } = None;

    /// <summary>Gets the time between both readings.</summary>
    public TimeSpan Interval { get; init; }

    /// <summary>Gets the times of this machine between which the server has read <see cref="Now"/>.</summary>
    public (DateTimeOffset From, DateTimeOffset To) ReadAt { get; init; }

    public bool Responds => Failure is null;

    /// <summary>Gets a value that indicates whether it votes in partition 0. An added member has no vote or name until it runs.</summary>
    public bool IsVoter => Member is { IsLearner: false, IsNonVoting: false, Name.Length: > 0 };

    /// <summary>Gets the time since the start of the process; null for etcd and earlier releases.</summary>
    public double? RunningSeconds => Now.Find(ClockChecks.Metric) - Now.Find("process_start_time_seconds");

    /// <summary>Gets the id of the member as metrics have it.</summary>
    public string? Id => Member is null ? Now["etcd_server_id"].FirstOrDefault()?["server_id"] : $"{Member.ID:x}";

    /// <summary>Returns how much a counter grew between the readings, for the values that a function selects.</summary>
    public double IncreaseOf(string counter, Func<MetricSample, bool>? isCounted = null)
    {
        return Math.Max(0, SumOf(Now) - SumOf(Before));

        double SumOf(ServerMetrics metrics) => metrics[counter].Where(isCounted ?? (static _ => true)).Sum(static sample => sample.Value);
    }

    /// <summary>Returns the time until a moment that a metric has in seconds since 1970.</summary>
    public TimeSpan TimeUntil(MetricSample moment) => TimeSpan.FromSeconds(moment.Value - ReadAt.To.ToUnixTimeSeconds());
}
