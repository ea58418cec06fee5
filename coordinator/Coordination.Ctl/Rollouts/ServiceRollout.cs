using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Proxy;
using Coordination.Recipes;

namespace Coordination.Ctl.Rollouts;

/// <summary>Reads and changes the rollout of one service. A change is tried again if a proxy has written the key in the meantime.</summary>
internal sealed class ServiceRollout(CoordinationClient client, string name)
{
    private readonly Key _key = RolloutKeys.Default.Prefix + name;
    private readonly KeyRange _counts = KeyRange.Prefix(RolloutKeys.Default.CountsOf(name));

    public string Name => name;

    /// <summary>Returns the key, its value unless that is unreadable, and the counts of the proxies.</summary>
    public async Task<(KeyValue? Key, Rollout? Rollout, IReadOnlyList<StepCounts> Reports)> ReadAsync()
    {
        var results = (await client.KeyValues.When().Then(Operation.Get(_key), Operation.GetRange(_counts)).CommitAsync()).Results;
        var key = ((GetResult)results[0]).KeyValue;
        var reports = ((RangeResult)results[1]).KeyValues.Select(static report => StepCounts.Find(report.Value.Bytes.Span));
        return (key, key is null ? null : Rollout.Find(key.Value.Bytes.Span), [.. reports.OfType<StepCounts>()]);
    }

    /// <summary>Returns the rollout, or fails the command if there is none.</summary>
    public async Task<Rollout> GetAsync()
    {
        var (key, rollout, _) = await ReadAsync();
        return rollout ?? throw Missing(key);
    }

    /// <summary>Starts a rollout. One to the same version that is running or completed is kept, so that scripts can be repeated.</summary>
    /// <returns>Null if the version already gets all requests without such a rollout. Then nothing was changed.</returns>
    public async Task<Rollout?> StartAsync(string? from, string to, RolloutSettings settings, Action<string> warn, TimeSpan? limit = null)
    {
        var instances = name.Length == 0 || name.Contains('/', StringComparison.Ordinal)
            ? []
            : await new ServiceRegistry(client.Root).GetInstancesAsync(name, InstanceFilter.All);
        if (instances.Count == 0)
        {
            throw Refuse($"The service '{name}' has no instances. 'coordctl services' lists all services.");
        }

        var last = (await ReadAsync()).Rollout;
        var split = last?.Percent is null ? await FindDocumentSplitAsync(warn) : null;
        if (last is { Percent: 0 } ? last.From == to : split?.Where(static share => share.Weight > 0).ToList() is [_, ..] weighted
            && weighted.TrueForAll(share => share.Version == to))
        {
            return instances.Any(instance => instance.Version == to) ? null : throw Refuse(DescribeMissing(to));
        }

        (string Version, bool HasShare)[] versions =
        [
            .. instances.Select(one => (
                one.Version ?? string.Empty, split is null or [] || ServiceSplit.WeightOf(split, one.Version, one.Tags) > 0)),
        ];
        var started = await ChangeAsync((_, previous) =>
        {
            if (previous is { Percent: > 0 } && previous.To == to)
            {
                warn($"A rollout to version {to} is already {previous.State}. It keeps its settings.");
                return previous;
            }

            return previous is { IsRunning: true }
                ? throw Refuse($"A rollout of '{name}' to version {previous.To} is running. Wait for it, or end it with --abort.")
                : Rollout.Start(ChooseOld(previous, versions, from, to), to, settings, DateTimeOffset.UtcNow, limit);
        });
        if (!instances.Any(instance => instance.Version == to))
        {
            warn($"No instance of '{name}' has the version '{to}' yet. The rollout waits for one.");
        }

        return started;
    }

    public Task AbortAsync(Action<string>? warn = null) => EndAsync(0, static rollout => rollout.Abort(DateTimeOffset.UtcNow), warn);

    public Task PromoteAsync(Action<string>? warn = null) => EndAsync(100, static rollout => rollout.Promote(DateTimeOffset.UtcNow), warn);

    /// <summary>Removes a rollout that has ended, and warns of the running versions that it has kept from requests.</summary>
    public async Task ClearAsync(Action<string>? warn = null)
    {
        RolloutSplit? removed = null;
        await ChangeAsync((_, rollout) =>
        {
            removed = RolloutSplit.Find(name, rollout);
            return rollout is { IsRunning: true } ? throw Refuse($"The rollout of '{name}' is running. End it with --abort first.") : null;
        });
        if (removed?.GetShares() is not { } shares || warn is null)
        {
            return;
        }

        var instances = await new ServiceRegistry(client.Root).GetInstancesAsync(name, InstanceFilter.All);
        var excluded = instances.Where(one => ServiceSplit.WeightOf(shares, one.Version, one.Tags) == 0);
        foreach (var version in excluded.Select(static one => one.Version).OfType<string>().Distinct())
        {
            warn($"warning: version {version} of '{name}' still runs. It gets requests again, unless the document's split excludes it.");
        }
    }

    private static CommandException Refuse(string message) => new(ExitCode.Error, message);

    /// <summary>Ends the rollout, unless the new version already has this percentage. Warns if the chosen version does not run.</summary>
    private async Task EndAsync(int percent, Func<Rollout, Rollout> end, Action<string>? warn)
    {
        var ended = await ChangeAsync((key, rollout) => rollout switch
        {
            null => throw Missing(key),
            { Percent: null } => throw Refuse($"The rollout of '{name}' no longer applies. Change the split in the proxy's document."),
            _ => rollout.Percent == percent ? rollout : end(rollout),
        });
        if (ended is null || warn is null)
        {
            return;
        }

        var version = percent == 0 ? ended.From : ended.To;
        try
        {
            var instances = await new ServiceRegistry(client.Root).GetInstancesAsync(name, InstanceFilter.All);
            if (!instances.Any(instance => instance.Version == version))
            {
                warn($"warning: {DescribeMissing(version)}");
            }
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            warn($"warning: you may not read the instances of '{name}'. Check that version {version} runs.");
        }
    }

    private string DescribeMissing(string version) =>
        $"Version {version} of '{name}' should get all requests, but has no instance. "
        + $"Requests go to other versions or fail until you start an instance of version {version}.";

    private CommandException Missing(KeyValue? key) => Refuse(key is null
        ? $"The service '{name}' has no rollout. 'coordctl rollout' lists all rollouts."
        : $"The rollout in {_key} cannot be read. Remove it with --clear.");

    /// <summary>Returns the service's split from the proxy's document. Returns null without a split or without read permission.</summary>
    private async Task<IReadOnlyList<SplitShare>?> FindDocumentSplitAsync(Action<string> warn)
    {
        try
        {
            var found = await NamedConfiguration.FollowAsync(client.Root, ProxyDocument.NameDefault, CancellationToken.None).FirstAsync();
            var publication = await Publication.ReadAsync(client.Root, found, CancellationToken.None);
            var document = ProxyDocument.ReadInForce(publication.Accepted ?? publication.InForce);
            return ServiceSplits.None.With(document.GetSplits(), []).Find(name)?.Shares;
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            warn("warning: you may not read the proxy's document, so its split is not considered in the choice of the old version.");
            return null;
        }
    }

    private string ChooseOld(Rollout? previous, (string Version, bool HasShare)[] versions, string? from, string to)
    {
        var all = Rollout.FindOldVersions(previous: null, versions.Select(static one => (one.Version, true)), to);
        var choices = from is null ? Rollout.FindOldVersions(previous, versions, to) : all;
        var names = string.Join(", ", choices);
        return (choices, from) switch
        {
            ([], _) when all.Count > 0 => throw Refuse(
                $"No other running version of '{name}' has a share of the requests. Start an instance of the version that has one, "
                + $"or use --from to send most requests to one of these: {string.Join(", ", all)}."),
            ([], _) => throw Refuse($"No instance of '{name}' has a version other than '{to}'. A rollout compares two versions."),
            ([var only], null) => only,
            (_, null) => throw Refuse($"The service '{name}' has several other versions: {names}. Choose the old one with --from."),
            _ => choices.Contains(from) ? from : throw Refuse($"--from must be one of the other versions of '{name}': {names}."),
        };
    }

    /// <summary>Replaces the rollout with the result of a function; null deletes it.</summary>
    private async Task<Rollout?> ChangeAsync(Func<KeyValue?, Rollout?, Rollout?> change)
    {
        while (true)
        {
            var (key, before, _) = await ReadAsync();
            var after = change(key, before);
            var write = client.KeyValues.When(Condition.ModRevision(_key, Comparison.Equal, key?.ModRevision ?? 0))
                .Then(after is null ? Operation.Delete(_key) : Operation.Put(_key, after.Write()), Operation.DeleteRange(_counts));
            if ((after is not null && ReferenceEquals(after, before)) || (await write.CommitAsync()).Succeeded)
            {
                return after;
            }
        }
    }
}
