using Coordination.Ctl.Partitioning;

namespace Coordination.Ctl.Tests.Partitioning;

public sealed class QuietTimesTests
{
    private const double WritesMax = 1;

    private readonly HourClock _clock = new();
    private readonly QuietTimes _quiet;

    public QuietTimesTests() => _quiet = new QuietTimes(TimeSpan.FromHours(2), _clock);

    [Fact]
    public void A_partition_is_joined_when_all_checks_of_the_time_found_it_quiet() =>
        Assert.Equal([false, false, true], [Check(0), Check(3600), Check(3700)]);

    [Fact]
    public void Writes_between_two_checks_start_the_time_again() =>
        Assert.Equal([false, false, false, false, true], [Check(0), Check(0), Check(3601), Check(3601), Check(3601)]);

    [Fact]
    public void A_check_that_failed_or_found_it_large_starts_the_time_again() =>
        Assert.Equal([false, false, false, false, true], [Check(0), Check(null), Check(0), Check(0), Check(0)]);

    /// <summary>Runs the check of the next hour, which finds the partition quiet at a revision, or not at all.</summary>
    private bool Check(long? revision)
    {
        _clock.Hours++;
        _quiet.BeginCheck();
        return revision is { } found && _quiet.Add(1, found, WritesMax);
    }

    private sealed class HourClock : TimeProvider
    {
        public long Hours { get; set; }

        public override long GetTimestamp() => Hours * 3600 * TimestampFrequency;
    }
}
