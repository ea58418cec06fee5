namespace Coordination.Processes;

/// <summary>Keeps tests that need root, Linux or other programs out of plain <c>dotnet test</c>, also on machines that have them.</summary>
public static class SystemTier
{
    /// <summary>Gets a value that indicates whether this run leaves out the system tier. Directory.Build.targets sets it.</summary>
    public static bool IsExcluded { get; } = Environment.CommandLine.Contains("--filter-not-trait Tier=System", StringComparison.Ordinal);

    /// <summary>Fails a test that lacks the trait of the system tier.</summary>
    /// <param name="need">What the test is about to use.</param>
    public static void Demand(string need)
    {
        if (IsExcluded)
        {
            throw new InvalidOperationException($"This test needs {need}. Give it [Trait(\"Tier\", \"System\")].");
        }
    }
}
