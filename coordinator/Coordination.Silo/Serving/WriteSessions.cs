using System.Collections;
using Coordination.Silo.Contracts;

namespace Coordination.Silo.Serving;

/// <summary>
/// Remembers which writes have arrived, so that a copy which Orleans sends again is not applied. A caller numbers its writes within a
/// session. Sessions are created here, so a forgotten one never returns. Thread-safe.
/// </summary>
internal sealed class WriteSessions(TimeProvider time)
{
    /// <summary>The number of recent writes that a session tells apart. One that was overtaken by more counts as a copy.</summary>
    internal const int Window = 16384;

    /// <summary>With more sessions, all are forgotten, and their callers ask for new ones.</summary>
    internal const int SessionsMax = 8192;

    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, Session> _sessions = [];
    private long _forgottenAt = time.GetTimestamp();

    /// <summary>Returns the session if it is known, and otherwise a new one.</summary>
    public Guid Renew(Guid session)
    {
        lock (_lock)
        {
            if (_sessions.ContainsKey(session))
            {
                return session;
            }

            if (_sessions.Count == SessionsMax)
            {
                _forgottenAt = time.GetTimestamp();
                _sessions.Clear();
            }

            var created = Guid.NewGuid();
            _sessions.Add(created, new Session());
            return created;
        }
    }

    /// <summary>Records a write. Returns null the first time, and otherwise the reply to it.</summary>
    public StoreReply? Admit(Guid session, long number)
    {
        lock (_lock)
        {
            return !_sessions.TryGetValue(session, out var known)
                ? StoreReply.Of(StoreOutcome.SessionUnknown) with { Remembered = time.GetElapsedTime(_forgottenAt) }
                : known.TryAdd(number) ? null : StoreReply.Of(StoreOutcome.Lost);
        }
    }

    private sealed class Session
    {
        private readonly BitArray _seen = new(Window);
        private long _highest;

        public bool TryAdd(long number)
        {
            if (number <= Math.Max(0, _highest - Window) || (number <= _highest && _seen[(int)(number % Window)]))
            {
                return false;
            }

            // The places of skipped numbers still have the marks of the previous round.
            for (var skipped = number - 1; skipped > Math.Max(_highest, number - Window); skipped--)
            {
                _seen[(int)(skipped % Window)] = false;
            }

            _seen[(int)(number % Window)] = true;
            _highest = Math.Max(_highest, number);
            return true;
        }
    }
}
