namespace Coordination.Silo.Tests.Support;

/// <summary>Tests that run silos and measure times. They run one at a time.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class SiloCollection
{
    public const string Name = "Silos";
}
