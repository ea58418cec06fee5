namespace Coordination.Benchmarks.Chart;

/// <summary>The "chart" command: draws the README's chart from the headline tables.</summary>
internal static class ChartCommand
{
    public const string Page = "docs/reference/benchmarks.md";
    public const string Image = "docs/images/benchmarks.svg";

    public static int Run()
    {
        if (!File.Exists(Page))
        {
            Console.Error.WriteLine($"error: There is no {Page}. Run this command in the repository's root.");
            return 2;
        }

        File.WriteAllText(Image, RatioChart.Draw(HeadlineBars.Read(File.ReadAllText(Page))));
        Console.WriteLine($"Wrote {Image}.");
        return 0;
    }
}
