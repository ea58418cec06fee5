using Orleans;

namespace Coordination.Orleans.Tests.Activations;

/// <summary>A grain that runs the code of a test.</summary>
[Alias("coordination.tests.IScriptedGrain")]
public interface IScriptedGrain : IGrainWithStringKey
{
    /// <summary>Runs the <see cref="GrainScript"/> of this grain.</summary>
    [Alias("Run")]
    Task Run();
}
