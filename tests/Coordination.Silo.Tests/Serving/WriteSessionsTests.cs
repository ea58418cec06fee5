using Coordination.Silo.Contracts;
using Coordination.Silo.Serving;

namespace Coordination.Silo.Tests.Serving;

public sealed class WriteSessionsTests
{
    private readonly WriteSessions _sessions = new(TimeProvider.System);

    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 1000)]
    [InlineData(3, 3 * WriteSessions.Window)]
    public void A_write_is_admitted_once_unless_it_was_overtaken_by_a_whole_window(int seed, int disorder)
    {
        var random = new Random(seed);
        var session = _sessions.Renew(Guid.Empty);
        HashSet<long> admitted = [];
        var highest = 0L;
        for (var step = 0; step < 4 * WriteSessions.Window; step++)
        {
            var number = step + 1 + random.NextInt64(disorder);
            var isNew = number > highest - WriteSessions.Window && admitted.Add(number);
            highest = Math.Max(highest, number);

            Assert.Equal(isNew ? null : StoreOutcome.Lost, _sessions.Admit(session, number)?.Outcome);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(long.MinValue)]
    public void Numbers_begin_at_one(long number) =>
        Assert.Equal(StoreOutcome.Lost, _sessions.Admit(_sessions.Renew(Guid.Empty), number)?.Outcome);

    [Fact]
    public void A_forgotten_session_never_returns()
    {
        var session = _sessions.Renew(Guid.Empty);
        Assert.Equal(session, _sessions.Renew(session));
        Assert.Null(_sessions.Admit(session, 1));
        var admittedAt = TimeProvider.System.GetTimestamp();

        for (var i = 0; i < WriteSessions.SessionsMax; i++)
        {
            _sessions.Renew(Guid.Empty);
        }

        Assert.NotEqual(session, _sessions.Renew(session));
        var reply = _sessions.Admit(session, 1);
        Assert.Equal(StoreOutcome.SessionUnknown, reply?.Outcome);
        Assert.True(reply!.Remembered <= TimeProvider.System.GetElapsedTime(admittedAt), "The caller would repeat the write.");
    }
}
