using System.Collections.Concurrent;
using Coordination.Orleans.SiloHost;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Activations;

/// <summary>Has the three kinds of parameters: a state, the client, and another service.</summary>
public sealed class ScriptedGrain(
    [PersistentState("sum", "states")] IPersistentState<CounterState> state,
    CoordinationClient client,
    ConcurrentDictionary<string, GrainScript> scripts) : Grain, IScriptedGrain
{
    private TaskScheduler? _scheduler;

    public CoordinationClient Client => client;

    public IPersistentState<CounterState> State => state;

    /// <summary>Gets a value that indicates whether the caller runs on the scheduler of this activation.</summary>
    public bool IsOnScheduler => TaskScheduler.Current == _scheduler;

    private GrainScript Script => scripts[this.GetPrimaryKeyString()];

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _scheduler = TaskScheduler.Current;
        return Script.OnActivate(this);
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => Script.OnDeactivate(this);

    public Task Run() => Script.Run(this);
}
