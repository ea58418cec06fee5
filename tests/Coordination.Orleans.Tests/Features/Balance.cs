using Orleans;

namespace Coordination.Orleans.Tests.Features;

/// <summary>The state of an account or a journal.</summary>
[GenerateSerializer]
[Alias("coordination.tests.Balance")]
public sealed class Balance
{
    [Id(0)]
    public int Sum { get; set; }
}
