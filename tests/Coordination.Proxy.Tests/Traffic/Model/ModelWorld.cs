using Coordination.Formats;

namespace Coordination.Proxy.Tests.Traffic.Model;

/// <summary>
/// Processes, their leases and the users of the service <c>web</c>, in virtual time on one thread. It checks two invariants for each
/// attempt: it reaches no other service, and it ejects no good instance.
/// </summary>
internal sealed class ModelWorld : TimeProvider
{
    public const string Web = "web";

    private const int TtlSeconds = 15;

    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly List<ModelProcess> _registered = [];
    private readonly Dictionary<HostPort, ModelProcess> _listeners = [];
    private readonly ServiceFailures _verdict = new();
    private readonly Random _random;
    private readonly AddressGuard _guard;
    private TimeSpan _resumed;
    private long _order;
    private int _processes;
    private ulong _term = 1;

    public ModelWorld(Random random, bool isProxy, double perSecond)
    {
        _random = random;
        _guard = new AddressGuard((lease, _) => Task.FromResult((ReadLease(lease), (long)TtlSeconds, _term)), this);
        Caller = isProxy ? new ProxyCaller(random, this) : new ApplicationCaller(_guard, random, this);
        Repeat(() => -Math.Log(1 - random.NextDouble()) / perSecond, () => Attempt([], Now + FixedRateLoad.Patience));
        Repeat(static () => 0.4, () => Assert.True(_guard.PollAsync().IsCompletedSuccessfully));
        Repeat(static () => 0.5, () => _registered.FindAll(one => one.LeaseEnd <= Now).ForEach(Deregister));
        Repeat(static () => ProblemReporter.Interval.TotalSeconds, () => Failing = _verdict.Read(static _ => true));
    }

    public IModelCaller Caller { get; }

    public TimeSpan Now { get; private set; }

    public List<ModelProcess> Instances => _registered.FindAll(static one => one.Instance.Service == Web);

    /// <summary>Gets or sets the shares of the requests that fail, and that are long polls, at any instance.</summary>
    public (double Errors, double Polls) Everywhere { get; set; }

    public IReadOnlyList<FailingService> Failing { get; private set; } = [];

    public int Requests { get; private set; }

    public int Failures { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Now.Ticks;

    /// <summary>Resets the counts, and lets time pass.</summary>
    public void Run(double seconds)
    {
        (Requests, Failures) = (0, 0);
        _registered.ForEach(static one => one.Attempts = 0);
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_events.TryPeek(out _, out var due) && due.At <= end)
        {
            Now = due.At > Now ? due.At : Now;
            _events.Dequeue()();
        }

        Now = end;
    }

    /// <summary>Pauses the machine. Pending requests time out, and a burst of delayed requests follows.</summary>
    public void Pause(double seconds, int backlog)
    {
        Now = _resumed = Now + TimeSpan.FromSeconds(seconds);
        After(0, () => Burst(backlog));
    }

    public void Burst(int requests)
    {
        for (var sent = 0; sent < requests; sent++)
        {
            Attempt([], Now + FixedRateLoad.Patience);
        }
    }

    public void After(double seconds, Action action) => _events.Enqueue(action, (Now + TimeSpan.FromSeconds(seconds), _order++));

    /// <summary>Starts and registers a process. It listens only if its port is free.</summary>
    public ModelProcess Start(string service = Web, int? port = null, int weight = 100)
    {
        var id = ++_processes;
        var process = new ModelProcess(
            new() { Service = service, Id = $"p{id}", Address = "127.0.0.1", Port = port ?? id, Weight = weight, Lease = new LeaseId(id) });
        _listeners.TryAdd(process.Address, process);
        _registered.Add(process);
        Renew(process);
        Publish(service);
        if (!Caller.HasWholeRegistry)
        {
            _guard.Claim(process.Instance);
        }

        return process;
    }

    public void Crash(ModelProcess process)
    {
        (process.IsAlive, process.HasFailed) = (false, true);
        _listeners.Remove(process.Address);
    }

    public void Deregister(ModelProcess process)
    {
        process.IsAlive = false;
        _registered.Remove(process);
        Publish(process.Instance.Service);
    }

    /// <summary>A new leader of the cluster gives each lease its full time, also those of crashed processes.</summary>
    public void ChangeLeader()
    {
        _term++;
        _registered.ForEach(one => one.LeaseEnd = Now + TimeSpan.FromSeconds(TtlSeconds));
    }

    public bool IsReported(ModelProcess process) => Caller.StateOf(process.Instance).IsUnhealthy(Now);

    private void Repeat(Func<double> pause, Action action) => After(pause(), () =>
    {
        action();
        Repeat(pause, action);
    });

    private void Renew(ModelProcess process)
    {
        if (process.IsAlive)
        {
            process.LeaseEnd = Now + TimeSpan.FromSeconds(TtlSeconds);
            After(TtlSeconds / 3.0, () => Renew(process));
        }
    }

    private long ReadLease(LeaseId lease) =>
        _registered.Find(one => one.Instance.Lease == lease) is { } owner ? (long)(owner.LeaseEnd - Now).TotalSeconds : -1;

    private void Publish(string service)
    {
        if (Caller.HasWholeRegistry || service == Web)
        {
            _guard.Update(service, _registered.Select(static one => one.Instance).Where(one => one.Service == service), areNew: true);
        }

        Caller.Update(Instances.ConvertAll(static one => one.Instance));
    }

    private void Attempt(string[] tried, TimeSpan deadline)
    {
        if (Caller.Choose(tried) is not var (id, count))
        {
            Complete(CallOutcome.Unreachable);
            return;
        }

        var process = _registered.Find(one => one.Instance.Id == id)!;
        var (state, began) = (Caller.StateOf(process.Instance), Now);
        state.Begin(Caller.Traffic, began);
        var check = _guard.CheckAsync(Web, process.Address, CancellationToken.None);
        Assert.True(check.IsCompleted, "A request waits although the service has other instances.");
#pragma warning disable VSTHRD002 // The task has completed.
        var refusal = check.Result;
#pragma warning restore VSTHRD002
        var (outcome, seconds) = refusal is null ? Send(process, (deadline - Now).TotalSeconds) : (CallOutcomes.OfException(refusal), 0);
        After(seconds, () =>
        {
            outcome = deadline < _resumed ? CallOutcome.Abandoned : outcome;
            if (outcome == CallOutcome.Unreachable && refusal is null)
            {
                _guard.Suspect(Web, process.Address, seconds > 0 ? SuspicionCause.Silent : SuspicionCause.Refused);
            }

            outcome = Caller.Traffic.Judge(outcome, isSubscription: false, Now - began, Now);
            count(state.End(outcome, Caller.Traffic, began, Now - began, Now));
            Assert.True(process.HasFailed || !state.IsEjected(Now), "A good instance was ejected.");
            if (outcome == CallOutcome.Unreachable || refusal is not null)
            {
                Attempt([.. tried, id], deadline);
            }
            else
            {
                Complete(outcome);
            }
        });
    }

    private (CallOutcome Outcome, double Seconds) Send(ModelProcess process, double patience)
    {
        if (!_listeners.TryGetValue(process.Address, out var listener))
        {
            return (CallOutcome.Unreachable, 0);
        }

        Assert.True(listener == process, "A request reached another process.");
        process.Attempts++;
        var latency = 0.007 - (0.003 * Math.Log(1 - _random.NextDouble()));
        return process.Fault switch
        {
            InstanceFault.Hang => (CallOutcome.Abandoned, patience),
            InstanceFault.Slow => (CallOutcome.Success, 20 * latency),
            InstanceFault.Errors => (CallOutcome.ServerError, 0.001),
            InstanceFault.Silence => (CallOutcome.Unreachable, 2),
            _ when _random.NextDouble() < Everywhere.Errors => (CallOutcome.ServerError, latency),
            _ when _random.NextDouble() < Everywhere.Polls => (CallOutcome.Abandoned, 30),
            _ => (CallOutcome.Success, latency),
        };
    }

    private void Complete(CallOutcome outcome)
    {
        Requests++;
        if (outcome.IsFailure())
        {
            Failures++;
            _verdict.CountError(Web, "a failure");
        }
        else
        {
            _verdict.CountSuccess(Web);
        }
    }
}
