using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

public sealed class SharedStateKeysTests(Stores stores)
{
    [Fact]
    public async Task Only_a_state_with_one_key_in_two_storages_is_reported_and_only_once()
    {
        using var log = new Log();
        using var host = stores.BuildSilo(ServerKind.Coordinator, stores.NewName(), configure: silo => silo
            .AddCoordinationGrainStorage("live").AddCoordinationGrainStorage("old")
            .AddCoordinationGrainStorage("apart", static options => options.Prefix = "apart/")
            .Services.AddSingleton<ILoggerProvider>(log));

        foreach (var (name, state) in new[] { ("live", "cart"), ("apart", "cart"), ("old", "bill"), ("old", "cart"), ("old", "cart") })
        {
            await host.Services.GetRequiredKeyedService<IGrainStorage>(name)
                .ReadStateAsync(state, GrainId.Create("basket", "1"), new GrainState<Basket>(new Basket("", 0)), Stores.Token);
        }

        Assert.Contains("'live' and 'old' overwrite each other's state 'cart'", Assert.Single(log), StringComparison.Ordinal);
    }

    private sealed class Log : List<string>, ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) =>
            categoryName == "Coordination.Orleans.SharedStateKeys" ? this : NullLogger.Instance;

        public void Dispose() => Clear();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        void ILogger.Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
