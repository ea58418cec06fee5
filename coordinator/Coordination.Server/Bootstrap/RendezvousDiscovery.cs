using System.Globalization;
using Coordination.Client;
using Coordination.Server.Configuration;
using Coordination.Server.Identity;

namespace Coordination.Server.Bootstrap;

/// <summary>
/// Finds the initial members through a separate cluster. Each member registers there, and waits until the list is complete.
/// </summary>
internal sealed partial class RendezvousDiscovery(
    NodeOptions options, IRendezvous rendezvous, TimeProvider time, ILoggerFactory loggers)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly ILogger _logger = loggers.CreateLogger<RendezvousDiscovery>();

    /// <summary>Registers this member, and waits until the cluster is complete. The first members to register are part of it.</summary>
    /// <exception cref="NodeStartException">The rendezvous is unknown, or the cluster is complete without this member.</exception>
    public async Task<IReadOnlyDictionary<string, IReadOnlyList<Uri>>> FindAsync(CancellationToken cancellationToken)
    {
        var self = new RegisteredMember(
            DataDirectory.InitialIdentityOf(options).MemberId.ToString("x", CultureInfo.InvariantCulture),
            string.Join(',', options.InitialAdvertisePeerUrls.Select(url => $"{options.Name}={url.OriginalString}")));
        var size = await ReadSizeAsync(cancellationToken);
        CheckPlace(await ReadMembersAsync(cancellationToken), self, size);
        await RepeatAsync(
            async () =>
            {
                await rendezvous.RegisterAsync(self, cancellationToken);
                return true;
            },
            cancellationToken);
        var reported = 0;
        while (true)
        {
            var members = await ReadMembersAsync(cancellationToken);
            CheckPlace(members, self, size);
            if (members.Count >= size)
            {
                return Parse([.. members.Take(size)]);
            }

            if (members.Count != reported)
            {
                reported = members.Count;
                LogWaiting(reported, size, rendezvous.Setting);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task<int> ReadSizeAsync(CancellationToken cancellationToken)
    {
        var size = await RepeatAsync(() => rendezvous.FindSizeAsync(cancellationToken), cancellationToken)
            ?? throw new NodeStartException(
                $"discovery: size key not found: the other cluster does not know {rendezvous.Setting}. Correct the setting, or create the "
                + $"token with the number of members: {rendezvous.CreationCommand}");
        return int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? count
            : throw new NodeStartException(
                $"discovery: size key is bad: {rendezvous.Setting} must have the number of members, and has '{size}'. Correct it: "
                + rendezvous.CreationCommand);
    }

    private Task<IReadOnlyList<RegisteredMember>> ReadMembersAsync(CancellationToken cancellationToken) =>
        RepeatAsync(() => rendezvous.ListAsync(cancellationToken), cancellationToken);

    /// <summary>Refuses this member if others have taken all places.</summary>
    private void CheckPlace(IReadOnlyList<RegisteredMember> members, RegisteredMember self, int size)
    {
        if (members.Count >= size && members.Take(size).All(member => member.Id != self.Id))
        {
            var others = string.Join(", ", members.Take(size).Select(static member => member.Urls));
            throw new NodeStartException(
                $"discovery: cluster is full: {rendezvous.Setting} is for {size} members, which are {others}. Use a new token for a new "
                + "cluster. To join this one, add the member with etcdctl, and start it with --initial-cluster-state=existing.");
        }
    }

    private Dictionary<string, IReadOnlyList<Uri>> Parse(RegisteredMember[] members)
    {
        var text = string.Join(',', members.Select(static member => member.Urls));
        var given = new GivenSetting(SettingSource.Application, rendezvous.Setting, ClusteringSettings.InitialCluster.Name, text);
        var problem = UrlForms.Members.Parse(given, out var parsed);
        problem ??= parsed.ContainsKey(string.Empty) ? "has a member without a name" : null;
        if (problem is null && parsed.Count == members.Length)
        {
            return new Dictionary<string, IReadOnlyList<Uri>>(parsed);
        }

        throw new NodeStartException(
            $"The members of {rendezvous.Setting} cannot form a cluster: {text} {problem ?? "has the same name twice"}. Give each member a "
            + "--name of its own, and use a new token.");
    }

    /// <summary>Repeats a request until the other cluster answers it, as etcd does.</summary>
    private async Task<T> RepeatAsync<T>(Func<Task<T>> request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await request();
            }
            catch (Exception failure) when (IsOutage(failure) && !cancellationToken.IsCancellationRequested)
            {
                LogUnavailable(failure.Message);
                await Task.Delay(Pause, time, cancellationToken);
            }
            catch (CoordinationException refusal)
            {
                throw new NodeStartException(
                    $"The discovery cluster refuses this member: {refusal.Message.TrimEnd('.')}. Check --discovery-user.", refusal);
            }
        }
    }

    /// <summary>Returns whether the other cluster did not answer. HttpClient reports a timeout as a cancellation.</summary>
    private static bool IsOutage(Exception failure) =>
        failure is UnavailableException or OutcomeUnknownException or HttpRequestException or OperationCanceledException;

    [LoggerMessage(
        EventId = 5040, Level = LogLevel.Information,
        Message = "discovery: {Found} of {Size} members have registered with {Setting}; waiting for the others")]
    private partial void LogWaiting(int found, int size, string setting);

    [LoggerMessage(EventId = 5041, Level = LogLevel.Warning, Message = "discovery: the other cluster does not answer; retrying: {Reason}")]
    private partial void LogUnavailable(string reason);
}
