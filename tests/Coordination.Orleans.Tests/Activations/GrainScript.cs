namespace Coordination.Orleans.Tests.Activations;

/// <summary>What a <see cref="ScriptedGrain"/> does.</summary>
public sealed record GrainScript(Func<ScriptedGrain, Task> Run)
{
    public Func<ScriptedGrain, Task> OnActivate { get; init; } = static _ => Task.CompletedTask;

    public Func<ScriptedGrain, Task> OnDeactivate { get; init; } = static _ => Task.CompletedTask;
}
