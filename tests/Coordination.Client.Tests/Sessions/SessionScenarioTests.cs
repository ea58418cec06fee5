using System.Globalization;
using Coordination.Protocol.V1;
using Kind = Coordination.Protocol.V1.LockEvent.Types.Kind;

namespace Coordination.Client.Tests.Sessions;

/// <summary>Replays <c>tests/session-scenarios</c>, as the clients for Node and Python do. Its README explains the steps.</summary>
public sealed class SessionScenarioTests
{
    private static readonly Dictionary<string, string> Scenarios = Directory
        .GetFiles(Path.GetDirectoryName(RepositoryFile.Find("tests/session-scenarios/README.md"))!, "*.txt")
        .SelectMany(static path => File.ReadAllText(path).Split("# ").Skip(1)).Select(static text => text.Split('\n', 2))
        .ToDictionary(static parts => parts[0], static parts => parts[1]);

    private readonly FakeTimeProvider _time = new();
    private readonly SessionMachine _machine;
    private readonly Dictionary<string, KeptLease> _leases = [];
    private readonly LockTicket _lock = new(new() { Acquire = new() { LeaseId = 1 } }) { TimeToLive = TimeSpan.FromSeconds(9) };
    private readonly List<LockOperation> _pending = [];
    private int _seenAttempts;

    public SessionScenarioTests() => _machine = new(new Context(), CarrierKind.Socket, TimeSpan.FromSeconds(3), _time, new Random(1));

    public static TheoryData<string> Titles => [.. Scenarios.Keys];

    private List<SessionLink> Attempts => [.. _machine.Effects.OfType<OpenLink>().Select(static effect => effect.Link)];

    [Theory, MemberData(nameof(Titles))]
    public void The_machine_follows_the_scenario(string title)
    {
        foreach (var step in Scenarios[title].Split([';', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = step.Split(" = ");
            var words = parts[0].Split(' ', 3);
            if (Read(words) is not { } result)
            {
                Act(words[0], words.ElementAtOrDefault(1) ?? "", words.ElementAtOrDefault(2) ?? "");
            }
            else if (parts.Length > 1)
            {
                Assert.Equal(step, $"{parts[0]} = {(result.Length > 0 ? result : "none")}", ignoreCase: true);
            }
        }
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static string NameOf(LockOperation operation) => operation.Acquire?.FencingToken > 0 ? "resume" : $"{operation.KindCase}";

    private string? Read(string[] words) => words[0] switch
    {
        "attempts" => string.Join(' ', Attempts[_seenAttempts..(_seenAttempts = Attempts.Count)].Select(static link => link.Address.Host)),
        "sent" => Take(int.MaxValue),
        "message" => Take(1),
        "link" => $"{_machine.Link?.Address.Host}{(_machine.Link?.Kind == CarrierKind.KeepAlive ? " fallback" : "")}",
        "open" => $"{Attempts.Count - _machine.Effects.OfType<CloseLink>().Count()}",
        "lease" => _leases[words[1]].Cause == LeaseLossCause.None ? "alive" : "ended",
        "lock" => _lock.Stage == LockStage.Ended ? $"{_machine.Outcomes[^1].Outcome}" : $"{_lock.Stage}",
        "settled" => _lock.MayArriveLate ? "no" : "yes",
        "credentials" => Attempts[^1].Headers is null ? "password" : "token",
        _ => null,
    };

    private void Act(string verb, string first, string rest)
    {
        Action action = verb switch
        {
            "keep" => () => _machine.Keep(
                _leases[first] = new(new LeaseId((long)Number(first)), TimeSpan.FromSeconds(Number(rest)), _time.GetTimestamp(), _time)),
            "drop" => () => _machine.Drop(_leases[first]),
            "acquire" => () => Assert.True(_machine.TryBegin(_lock)),
            "release" => () => Assert.True(_machine.TryRelease(_lock)),
            "observe" => () => Enumerable.Range(0, (int)Number(first)).ToList()
                .ForEach(key => _machine.TryBegin(StreamedKey.Observe($"{key}", TimeSpan.FromSeconds(3)))),
            "pass" or "idle" => () => Pass(Number(first), responds: verb == "idle"),
            "jump" => () => _time.Advance(TimeSpan.FromSeconds(Number(first))),
            "await-attempt" => AwaitAttempt,
            "accept" => Accept,
            "refuse" => () => _machine.OnFailure(Attempts[^1], new Status((StatusCode)Number(first), rest)),
            "break" => () => _machine.OnFailure(_machine.Link!, new Status((StatusCode)Number(first), rest)),
            "refuse-sessions" => RefuseSessions,
            "answer" => () => Answer(first, Enum.Parse<Kind>(rest, ignoreCase: true)),
            _ => throw new ArgumentException($"Unknown step {verb}.", nameof(verb)),
        };
        action();
    }

    private void Accept()
    {
        _machine.Receive(Attempts[^1], new() { Session = new() });
        _seenAttempts = Attempts.Count;
        _pending.Clear();
    }

    /// <summary>Refuses the WebSocket, and then the stream of gRPC, which only this client has.</summary>
    private void RefuseSessions()
    {
        _machine.OnFailure(Attempts[^1], new Status(StatusCode.Unimplemented, "unknown"));
        _machine.Receive(Attempts[^1], new LockStreamResponse());
        _seenAttempts = Attempts.Count;
    }

    private void AwaitAttempt()
    {
        for (var ticks = 0; Attempts.Count == _seenAttempts; ticks++)
        {
            Assert.InRange(ticks, 0, 100);
            Take(int.MaxValue);
            Pass(0.05, responds: false);
        }

        _seenAttempts = Attempts.Count;
    }

    private void Answer(string name, Kind kind)
    {
        foreach (var operation in _pending.FindAll(one => NameOf(one).Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            _pending.Remove(operation);
            var sent = new LockEvent { Number = operation.Confirm?.Operation ?? operation.Number, Kind = kind, Ttl = 9, FencingToken = 5 };
            sent.Code = kind == Kind.Failed ? (int)StatusCode.Unavailable : 0;
            _machine.Receive(_machine.Link!, new() { Events = { sent } });
        }
    }

    private string Take(int messages)
    {
        var known = _pending.Count;
        while (messages-- > 0 && _machine.TakeRequest() is { } request)
        {
            _pending.AddRange(request.Operations);
        }

        var groups = _pending[known..].GroupBy(NameOf, static (name, items) => (Name: name, Count: items.Count()));
        return string.Join(' ', groups.Select(static one => one.Name + (one.Count > 1 ? $"*{one.Count}" : "")));
    }

    private void Pass(double seconds, bool responds)
    {
        for (var ticks = Math.Round(seconds * SessionMachine.TicksPerSecond); ticks > 0; ticks--)
        {
            _time.Advance(SessionMachine.TickTime);
            _machine.Tick();
            if (responds && _machine.TakeRequest() is not null)
            {
                _machine.Receive(_machine.Link!, new());
            }
        }
    }

    private sealed class Context : ISessionContext
    {
        public CallHeaders? Headers { get; private set; } = CallHeaders.Of("token");

        public bool TryForget(CallHeaders? rejected) => (Headers = null) is null;

        public CallHeaders? Accept(string token) => Headers = CallHeaders.Of(token);

        public IReadOnlyList<Uri> RankEndpoints() => [new("http://a"), new("http://b"), new("http://c")];

        public Uri? FindBetterEndpoint(Uri current) => null;
    }
}
