using Coordination.Formats;
using Microsoft.Extensions.Logging;

namespace Coordination.Proxy.Tests.Problems;

public sealed class FailureLogTests
{
    [Fact]
    public void A_service_is_logged_once_a_minute_also_if_it_flaps()
    {
        var (time, lines) = (new FakeTimeProvider(), new Lines());
        var log = new FailureLog(lines, time);
        FailingService[] failing = [new("shop", 10, 9, "status 500 from instance a")];

        log.Write(failing);
        log.Write(failing);
        log.Write([]);
        log.Write(failing);
        log.Write([]);
        time.Advance(LogThrottle.Interval);
        log.Write(failing);

        const string Failed = "9 of 10 recent requests for shop failed; the last one got status 500 from instance a";
        Assert.Equal([Failed, "requests for shop no longer fail", Failed], lines);
    }

    private sealed class Lines : List<string>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
