using Coordination.Benchmarks.Chart;
using Coordination.Processes;

namespace Coordination.Benchmarks.Tests.Chart;

public sealed class ChartTests
{
    [Fact]
    public void The_chart_in_the_README_shows_the_figures_of_the_tables()
    {
        var chart = RatioChart.Draw(HeadlineBars.Read(RepositoryFile.Read(ChartCommand.Page)));

        Assert.True(chart == RepositoryFile.Read(ChartCommand.Image), "Run the benchmarks' command 'chart'.");
    }
}
