using System.Reflection;
using Coordination.Orleans.Tests.Embedded;
using Coordination.Recipes;
using Microsoft.Extensions.Hosting;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Serialization;

namespace Coordination.Orleans.Tests;

/// <summary>Exceptions of the store that leave a grain.</summary>
public sealed class ExceptionTests(Stores stores)
{
    private static CancellationToken Token => Stores.Token;

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_client_without_these_packages_learns_why_a_state_was_refused()
    {
        var gateway = (await stores.GetEmbeddedAsync(StoreKind.Member)).Get<ILocalSiloDetails>().GatewayAddress.Endpoint;
        using var client = Host.CreateEmptyApplicationBuilder(null).UseOrleansClient(plain => plain.UseStaticClustering(gateway)).Build();
        await client.StartAsync(Token);

        var failure = await Assert.ThrowsAsync<OrleansException>(() => client.GetGrain<IBlobGrain>(stores.NewName()).Write(2_000_000));

        Assert.Contains("--max-request-bytes", failure.Message, StringComparison.Ordinal);
        Assert.Equal(CoordinationError.InvalidRequest, Assert.IsType<RequestRefusedException>(failure.InnerException).Error);
        await client.StopAsync(Token);
    }

    [Fact]
    public async Task Exceptions_keep_their_types_messages_and_properties()
    {
        using var silo = stores.BuildSilo(ServerKind.Coordinator, stores.NewName());
        var serializer = silo.Get<Serializer>();
        await using var unreachable = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new Uri($"http://127.0.0.1:{ReservedPorts.Next()}") },
            RequestTimeout = TimeSpan.FromMilliseconds(100),
            AttemptTimeout = TimeSpan.FromMilliseconds(100),
        });
        CoordinationException[] failures =
        [
            await Assert.ThrowsAsync<UnavailableException>(() => unreachable.KeyValues.GetAsync("key", cancellationToken: Token)),
            await Assert.ThrowsAsync<RequestRefusedException>(() => silo.Get<CoordinationClient>().KeyValues.CompactAsync(1L << 62, Token)),
            Create<CompactedException>(7L, "compacted", null),
        ];

        Assert.All(failures, failure =>
        {
            var received = Send(failure);
            Assert.Equal((failure.GetType(), failure.Message, failure.Error), (received.GetType(), received.Message, received.Error));
            Assert.Contains(failure.GetBaseException().Message, received.ToString(), StringComparison.Ordinal);
        });
        Assert.Equal(7, Send((CompactedException)failures[^1]).CompactRevision);
        Assert.Equal(2, Send(Create<VersionMismatchException>(1L, 2L)).Current);

        T Send<T>(T failure)
            where T : Exception => (T)serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(failure))!;
    }

    /// <summary>Calls an internal constructor.</summary>
    private static T Create<T>(params object?[] arguments) =>
        (T)Activator.CreateInstance(typeof(T), BindingFlags.Instance | BindingFlags.NonPublic, null, arguments, null)!;
}
