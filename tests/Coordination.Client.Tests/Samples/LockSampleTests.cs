using System.Net;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Npgsql;

namespace Coordination.Client.Tests.Samples;

public sealed class LockSampleTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task The_program_writes_under_the_lock_or_names_its_holder()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        await using var program = await SampleProgram.Start(LockSamples.Program, servers[ServerKind.Coordinator].Url, client);

        using var free = await program.Post("/report");
        await using var held = await client.Locks.AcquireAsync("report", cancellationToken: Cancelled);
        using var busy = await program.Post("/report");

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Conflict), (free.StatusCode, busy.StatusCode));
        Assert.Contains($"on {Environment.MachineName} is", await busy.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        Assert.Equal("done", (await client.KeyValues.GetAsync("report/state", cancellationToken: Cancelled)).KeyValue?.Value);
    }

    [Fact]
    public async Task The_import_stops_when_its_lock_is_lost()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var work = Task.CompletedTask;

        await LockSamples.StopOnLoss(client, async token =>
        {
            await RemoveHolder(client, "import");
            await (work = new TaskCompletionSource().Task.WaitAsync(token));
        }).WaitAsync(Cancelled);

        Assert.True(work.IsCanceled);
    }

    [Fact]
    public async Task Three_exports_run_and_the_fourth_waits()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var (finish, started) = (new TaskCompletionSource(), 0);
        var semaphore = new DistributedSemaphore(client.Root, "locks/exports", 3);

        var exports = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => LockSamples.Limit(client, () =>
        {
            Interlocked.Increment(ref started);
            return finish.Task;
        })));

        await Eventually.Holds(async () => await semaphore.GetHoldersAsync(Cancelled) is [{ Waiters: 1 }, _, _] && started == 3);
        finish.SetResult();
        await exports.WaitAsync(Cancelled);
        Assert.Equal(4, started);
    }

    [Fact(Explicit = true)]
    [Trait("Tier", "System")]
    public async Task PostgreSQL_rejects_the_write_of_a_former_holder()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var folder = Directory.CreateTempSubdirectory("fence-");
        try
        {
            var (command, flags, address) = await PostgresServer.PrepareAsync(folder, Cancelled);
            await using var server = ServerProcess.Start(command, folder, flags);
            await Eventually.Holds(() => server.Output.Contains(PostgresServer.ReadyLine, StringComparison.Ordinal), () => server.Output);
            await using var database = NpgsqlDataSource.Create(address);
            await Run(database, "CREATE TABLE accounts (id int, balance bigint, fence bigint NOT NULL DEFAULT 0)");
            await Run(database, "INSERT INTO accounts VALUES (42, 100)");
            var (claimed, resume) = (new TaskCompletionSource(), new TaskCompletionSource<long>());
            var later = Task.CompletedTask;

            // The first holder loses its lock, and writes between the read and the write of the second.
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => LockSamples.Fence(client, database, async balance =>
            {
                await RemoveHolder(client, "account/42");
                later = LockSamples.Fence(client, database, async read =>
                {
                    claimed.SetResult();
                    return read + await resume.Task;
                });
                await claimed.Task.WaitAsync(Cancelled);
                return balance + 1;
            }));
            resume.SetResult(10);
            await later;

            Assert.EndsWith("Nothing was written.", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(110L, await Run(database, "SELECT balance FROM accounts"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<object?> Run(NpgsqlDataSource database, string statement)
    {
        await using var command = database.CreateCommand(statement);
        return await command.ExecuteScalarAsync(Cancelled);
    }

    private static async Task RemoveHolder(CoordinationClient client, string name) =>
        await client.Leases.RevokeAsync((await client.Locks.FindHolderAsync(name, Cancelled))!.Lease, Cancelled);
}
