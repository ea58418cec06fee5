using System.Threading.RateLimiting;
using Coordination.Client;
using Coordination.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using RedisRateLimiting;
using StackExchange.Redis;

namespace Coordination.Benchmarks.Web;

/// <summary>A store that the instances of a web application share, and the packages for it.</summary>
/// <param name="Name">The name in the table.</param>
/// <param name="Start">Starts the server in a folder.</param>
/// <param name="AddTo">Adds the output cache, the backplane and the policies of <see cref="WebInstance"/>.</param>
internal sealed record WebStore(
    string Name, Func<LoopbackPorts, DirectoryInfo, ServerProcess> Start, Action<IServiceCollection, LoopbackPorts> AddTo)
{
    private static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>Returns Redis without persistence, as it is usually run for these tasks.</summary>
    public static WebStore Redis(string program) => new(
        "Redis",
        (ports, folder) => ServerProcess.Start(
            new ServerCommand(program), folder, ["--port", $"{ports.Client}", "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"]),
        static (services, ports) =>
        {
            var address = $"127.0.0.1:{ports.Client},abortConnect=false";
            services.AddStackExchangeRedisOutputCache(cache => cache.Configuration = address);
            services.AddSignalR().AddStackExchangeRedis(address);
            services.AddSingleton<IConnectionMultiplexer>(_ => ConnectionMultiplexer.Connect(address));
            foreach (var (name, limit) in WebInstance.Limits)
            {
                services.AddRateLimiter(limiters => limiters.AddPolicy(name, http => RedisRateLimitPartition.GetFixedWindowRateLimiter(
                    name, _ => OptionsOf(http.RequestServices.GetRequiredService<IConnectionMultiplexer>(), limit))));
            }

            services.AddSingleton<Func<string, RateLimiter>>(host => name => new RedisFixedWindowRateLimiter<string>(
                name, OptionsOf(host.GetRequiredService<IConnectionMultiplexer>(), int.MaxValue)));
        });

    public static WebStore Coordinator(string program) => new(
        "coordinator",
        (ports, folder) => ServerProcess.Start(new ServerCommand(program), ports, folder, []),
        static (services, ports) =>
        {
            services.AddSingleton(_ => new CoordinationClient(ports.ClientUrl.ToString()));
            services.AddCoordinationOutputCache().Configure(static cache => cache.StoreBytesMax = long.MaxValue);
            services.AddSignalR().AddCoordinationBackplane(static backplane => backplane.StoreBytesMax = long.MaxValue);
            foreach (var (name, limit) in WebInstance.Limits)
            {
                services.AddCoordinationRateLimiter(name, limit, Window);
            }

            services.AddSingleton<Func<string, RateLimiter>>(static host => name => new AspNetCore.CoordinationRateLimiter(
                host.GetRequiredService<CoordinationClient>().Root, name, new() { PermitLimit = int.MaxValue, Window = Window }));
        });

    private static RedisFixedWindowRateLimiterOptions OptionsOf(IConnectionMultiplexer redis, int limit) =>
        new() { ConnectionMultiplexerFactory = () => redis, PermitLimit = limit, Window = Window };
}
