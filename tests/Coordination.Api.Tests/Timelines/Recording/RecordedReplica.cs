using System.Text;
using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using Coordination.Api.Timelines.Recording;
using Coordination.Api.Timelines.Serving;
using Coordination.Protocol.V1;
using Coordination.StateMachine;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc.Index;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Timelines.Recording;

/// <summary>A real state machine with a feed, a recorder and a store, on one thread. Each command takes a second.</summary>
internal sealed class RecordedReplica
{
    private readonly PartitionState _state;
    private readonly TimelineInbox _inbox;
    private readonly TimelineRecorder _recorder;

    /// <param name="options">The limits.</param>
    /// <param name="before">The run whose state and records it starts with.</param>
    public RecordedReplica(TimelineOptions? options = null, RecordedReplica? before = null)
    {
        options ??= Samples.Small;
        (_state, Store) = (before?._state ?? new PartitionState(new MemoryStore()), before?.Store ?? Samples.NewStore(options));
        _inbox = new TimelineInbox(options.InboxBytes, static () => { });
        _recorder = new TimelineRecorder(Store, Host, options, NullLogger.Instance) { Missed = Missed.Add };
        Time.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(Store.Now));
        Feed = new ReplicaFeed(0, _inbox, Time);
        Feed.OnLoaded(_state.View);
    }

    public FakeHost Host { get; } = new();

    public FakeTimeProvider Time { get; } = new();

    public TimelineStore Store { get; }

    public ReplicaFeed Feed { get; }

    public List<long> Missed { get; } = [];

    public static string Process(string name, bool hasAcquired = false) =>
        $$"""{"host":"web","process":"{{name}}","pid":7,"since":"2026-01-31T00:00:00Z"{{(hasAcquired ? ",\"acquired\":\"now\"" : "")}}}""";

    /// <summary>Applies a command. The state machine has no users, so only the feed gets the user.</summary>
    public long Apply(Command command, string? user = null)
    {
        Time.Advance(TimeSpan.FromSeconds(1));
        var result = _state.Apply(_state.AppliedIndex + 1, 1, command);
        Assert.Equal(ApplyError.None, result.Error);
        var sent = user is null ? command : command with { Caller = new CommandCaller(user, 1) };
        Feed.OnApplied(sent, sizeBytes: 0, result.Revision, [.. _state.LastEvents]);
        _state.Commit();
        Feed.OnCommitted(_state.View, isComplete: true);
        return result.Revision;
    }

    public long Put(string key, string value, long lease = 0, string? user = null)
    {
        if (lease != 0 && _state.FindLease(lease) is null)
        {
            Apply(new LeaseGrantCommand(lease, 60));
        }

        return Apply(new PutCommand(new PutOperation(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value), lease)), user);
    }

    /// <summary>Adds the process <c>pLEASE</c> to a queue, and returns its token.</summary>
    public long Enter(string queue, long lease, string? user = null) => Put($"{queue}/{lease:x}", Process($"p{lease}"), lease, user);

    public void Release(string queue, long lease, long token, string? user = null) =>
        Apply(new TxnCommand(new KeyWrite(Encoding.UTF8.GetBytes($"{queue}/{lease:x}"), token).Expand()), user);

    public void Delete(string key, string? user = null, bool isPrefix = false)
    {
        var bytes = Encoding.UTF8.GetBytes(key);
        Apply(new DeleteRangeCommand(new DeleteRangeOperation(isPrefix ? KeyRange.OfPrefix(bytes) : KeyRange.OfKey(bytes))), user);
    }

    /// <summary>Records what was applied, like a pass of the keeper's thread.</summary>
    public void Record()
    {
        _recorder.Record(_inbox.TakeAll());
        _recorder.Publish();
        Store.Tick(Time.GetUtcNow().ToUnixTimeMilliseconds());
        _recorder.Tick(Store.Now);
    }

    public GetTimelineResponse Read(string name)
    {
        Record();
        var question = new TimelineQuestion { Name = name, To = long.MaxValue, Before = long.MaxValue, Limit = 1000 };
        return TimelinePages.CombineRecords(question, [new TimelineAnswers(Store, Host, Store.Now).Answer(question)]);
    }

    /// <summary>Returns the holder and the description of each entry, the oldest first.</summary>
    public string[] Describe(string name) =>
        [.. Read(name).Entries.Reverse().Select(static entry => $"{entry.Holder}: {entry.Description}")];
}
