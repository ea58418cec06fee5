using System.Collections;
using Coordination.Silo.Contracts;

namespace Coordination.Silo.Serving;

/// <summary>
/// Detects duplicate writes, which Orleans can send after a connection failure. Callers number their writes within a session. Only this
/// class creates session ids, so the id of a discarded session stays invalid. Thread-safe.
/// </summary>
internal sealed class WriteSessions(TimeProvider time)
{
    /// <summary>The number of recent writes that a session tracks. Older numbers are rejected as duplicates.</summary>
    internal const int Window = 16384;

    /// <summary>The limit of sessions. At the limit all sessions are discarded, and callers request new ones.</summary>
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

    /// <summary>Records a write. Returns null for a new write, and a rejection for a duplicate or an unknown session.</summary>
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

            // The bits form a ring, so clear the bits of skipped numbers before they are reused.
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
