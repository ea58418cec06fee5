using Coordination.Server.Elastic;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Elastic;

public sealed class ProcessReportsTests
{
    [Fact]
    public void A_process_is_still_leaving_after_a_gap_in_its_reports_but_not_after_its_restart()
    {
        var time = new FakeTimeProvider();
        var reports = new ProcessReports(time);
        reports.Record("a", ProcessState.Leaving);
        reports.Record("b", ProcessState.Member);

        time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal((ProcessState.Leaving, ProcessState.Unknown), (reports.Get("a").State, reports.Get("b").State));
        Assert.Equal(ProcessState.Starting, reports.Record("a", ProcessState.Starting));
    }
}
