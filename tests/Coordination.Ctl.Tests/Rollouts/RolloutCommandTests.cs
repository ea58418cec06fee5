using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Rollouts;
using Coordination.Formats;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Rollouts;

/// <summary>The tests write what proxies would write. Coordination.Proxy.Tests has rollouts with real proxies.</summary>
public sealed class RolloutCommandTests(SharedServer server) : IClassFixture<SharedServer>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("--to=2", "--to needs the name of a service")]
    [InlineData("a --to=", "--to needs a version")]
    [InlineData("a --to=2 --abort", "--to and --abort exclude each other")]
    [InlineData("a --steps=5", "--steps needs --to")]
    [InlineData("a --to=2 --steps=50,25", "The steps must be rising")]
    [InlineData("a --to=2 --steps=0.5,25", "The steps must be rising")]
    [InlineData("a --to=2 --steps=100", "The steps must be rising")]
    [InlineData("a --to=2 --step-time=0s", "The time of a step")]
    [InlineData("a --to=2 --error-margin=0.5", "--error-margin needs a percentage")]
    [InlineData("a --to=2 --deadline=3m", "--deadline must be 0, or longer than the 180s")]
    [InlineData("a --promote", "The service 'a' has no rollout")]
    [InlineData("a/b --to=2", "The service 'a/b' has no instances")]
    [InlineData("a --abort", "The service 'a' has no rollout")]
    public async Task Wrong_arguments_are_explained(string arguments, string reason)
    {
        await using var invocation = new Invocation(ArgumentParser.Parse(
            [$"--endpoints={server.Url}", .. arguments.Split(' ')], [.. RolloutCommand.Command.Flags, .. GlobalFlags.All]));

        var failure = await Assert.ThrowsAsync<CommandException>(() => RolloutCommand.Command.Run!(invocation));

        Assert.StartsWith(reason, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_shows_why_a_rollout_waits_and_ends_with_its_result()
    {
        await using var client = new CoordinationClient(server.Url);
        var service = await RegisterAsync(client, "orders", "1", "2");
        var aborted = CtlProgram.Try(CtlProgram.Path, server.Url, ["rollout", "orders", "--to=2", "--steps=10%,100", "--requests=30"]);
        await Eventually.Holds(async () => (await service.ReadAsync()).Rollout is not null);
        foreach (var proxy in new[] { "a", "b" })
        {
            var counts = new StepCounts(70, new(90, 0, []), new(7, 0, []));
            await client.KeyValues.PutAsync(RolloutKeys.Default.CountsOf("orders") + proxy, counts.Write(), cancellationToken: Token);
        }

        Assert.Matches(
            "^orders\trunning\t1\t2\t10\t.*\t2\tToo few requests: version 2 has had 14 of the 30",
            await CtlProgram.Run(server.Url, "rollout"));
        await service.AbortAsync();
        Assert.Equal(1, (await aborted).ExitCode);
        Assert.Contains("The rollout of 'orders' was aborted.", (await aborted).Errors, StringComparison.Ordinal);
        Assert.Empty((await service.ReadAsync()).Reports);

        var completed = (await service.GetAsync()).End(RolloutState.Completed, "Passed.", DateTimeOffset.UtcNow);
        await client.KeyValues.PutAsync("services-rollouts/orders", completed.Write(), cancellationToken: Token);
        Assert.StartsWith(
            "Completed: version 2", await CtlProgram.Run(server.Url, "rollout", "orders", "--to=2"), StringComparison.Ordinal);
        await service.ClearAsync();
        Assert.Null((await service.ReadAsync()).Key);
    }

    [Fact]
    public async Task The_old_version_is_named_or_is_the_one_that_the_last_rollout_left()
    {
        await using var client = new CoordinationClient(server.Url);
        var service = await RegisterAsync(client, "shop", "1", "2", "3");
        List<string> warnings = [];
        Task<Rollout?> StartAsync(string? from, string to) => service.StartAsync(from, to, RolloutSettings.Default, warnings.Add);

        await RefusedAsync(() => StartAsync(null, "3"), "several other versions: 1, 2");
        await RefusedAsync(() => StartAsync("3", "3"), "--from must be one of");
        var started = await StartAsync("2", "3");
        Assert.Equal(started!.Id, (await StartAsync(null, "3"))?.Id);
        await RefusedAsync(() => StartAsync(null, "4"), "to version 3 is running");
        await RefusedAsync(() => service.ClearAsync(), "End it with --abort first");
        await service.AbortAsync();

        Assert.Equal("2", (await StartAsync(null, "4"))?.From);
        Assert.Equal("No instance of 'shop' has the version '4' yet. The rollout waits for one.", warnings[^1]);
    }

    [Fact]
    public async Task A_rollout_has_its_deadline_and_can_be_promoted_also_after_a_rollback()
    {
        await using var client = new CoordinationClient(server.Url);
        var service = await RegisterAsync(client, "carts", "1", "2");
        await CtlProgram.Run(server.Url, "rollout", "carts", "--to=2", "--deadline=1h", "--detach");
        var started = await service.GetAsync();
        Assert.Equal(StoredTime.Find(started.Changed)?.AddHours(1), StoredTime.Find(started.Deadline));

        await service.PromoteAsync();
        Assert.Equal(100, (await service.GetAsync()).Percent);
        await service.AbortAsync();
        Assert.StartsWith(
            "carts\tcompleted\t1\t2\t100", await CtlProgram.Run(server.Url, "rollout", "carts", "--promote"), StringComparison.Ordinal);
        List<string> warnings = [];
        await service.ClearAsync(warnings.Add);
        Assert.StartsWith("warning: version 1 of 'carts' still runs.", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("aborted")]
    [InlineData("excluded")]
    public async Task A_version_without_a_share_becomes_the_old_one_only_by_name(string name)
    {
        await using var client = new CoordinationClient(server.Url);
        var service = await RegisterAsync(client, name, "1", "2");
        Task<Rollout?> StartAsync(string? from, string to) => service.StartAsync(from, to, RolloutSettings.Default, static _ => { });
        if (name == "aborted")
        {
            await StartAsync(null, "2");
            await service.AbortAsync();
        }
        else
        {
            await new ConfigurationDocument(client.Root, "config/proxy").PublishAsync(
                """{"services":{"excluded":{"split":[{"version":"1","weight":1}]}}}""", Token);
        }

        var before = (await service.ReadAsync()).Key?.ModRevision;
        Assert.Null(await StartAsync(null, "1"));
        await client.KeyValues.DeleteAsync($"services/{name}/1", cancellationToken: Token);
        await RefusedAsync(() => StartAsync(null, "1"), "should get all requests, but has no instance");
        await RefusedAsync(() => StartAsync(null, "3"), "use --from to send most requests to one of these: 2.");
        Assert.Equal(before, (await service.ReadAsync()).Key?.ModRevision);
        Assert.Equal("2", (await StartAsync("2", "3"))?.From);
        List<string> warnings = [];
        await service.PromoteAsync(warnings.Add);
        await service.AbortAsync(warnings.Add);
        Assert.StartsWith($"warning: Version 3 of '{name}' should get all requests", Assert.Single(warnings), StringComparison.Ordinal);
        await client.KeyValues.DeleteAsync($"services/{name}/2", cancellationToken: Token);
        await service.AbortAsync(warnings.Add);
        Assert.StartsWith("warning: Version 2 of", warnings[^1], StringComparison.Ordinal);
        await service.ClearAsync();
    }

    private static async Task RefusedAsync(Func<Task> change, string reason) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<CommandException>(change)).Message, StringComparison.Ordinal);

    private static async Task<ServiceRollout> RegisterAsync(CoordinationClient client, string service, params string[] versions)
    {
        await Task.WhenAll(versions.Select(version => client.KeyValues.PutAsync(
            $"services/{service}/{version}", $$"""{"address":"127.0.0.1","version":"{{version}}"}""", cancellationToken: Token)));
        return new ServiceRollout(client, service);
    }
}
