using System.Collections.Immutable;
using Coordination.Client;
using Coordination.Formats;
using Microsoft.Extensions.Logging;
using Suspects = System.Collections.Immutable.ImmutableHashSet<(string Service, string Id)>;

namespace Coordination.Discovery;

/// <summary>
/// The members that run checks. Each is a key with a lease, whose value has the instances that the member finds failing, so that another
/// one confirms it. Thread-safe, except for <see cref="Report"/>.
/// </summary>
internal sealed class CheckMembers(CoordinationClient client, string member, TimeProvider time, ILogger logger)
{
    /// <summary>The largest number of instances to report. Others follow when these are confirmed.</summary>
    private const int SuspectsMax = 1_000;

    private const string Advice = "The user of --registry-user needs permission to write keys with the prefix services.";

    private readonly MemberGroup _group = new(client.Root, CheckReports.Group);
    private ImmutableSortedDictionary<string, Suspects> _current =
        ImmutableSortedDictionary.Create<string, Suspects>(StringComparer.Ordinal);
    private MemberRegistration? _registration;
    private Value _reported;
    private Task _reporting = Task.CompletedTask;

    /// <summary>Gets the members with the instances that they find failing; empty until this member has joined.</summary>
    public ImmutableSortedDictionary<string, Suspects> Current => Volatile.Read(ref _current);

    /// <summary>Takes part until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new RetryLoop("take part in health checks", Advice, logger, time).RunAsync(JoinAsync, cancellationToken);

    /// <summary>
    /// Publishes the failing instances, and whether this member suspects its network. Writes only changes, one at a time.
    /// </summary>
    public void Report(IEnumerable<(string Service, string Id)> suspects, bool isDoubtful)
    {
        if (!_reporting.IsCompleted || Volatile.Read(ref _registration) is not { } registration)
        {
            return;
        }

        // A lost report is repeated by the registration itself.
        _reporting.Exception?.Handle(static _ => true);
        var report = Write(suspects.Take(SuspectsMax), isDoubtful);
        if (report != _reported)
        {
            _reported = report;
            _reporting = registration.UpdateAsync(report);
        }
    }

    private static Value Write(IEnumerable<(string Service, string Id)> suspects, bool isDoubtful) => string.Join(
        '\n',
        suspects.Select(static name => $"{name.Service}/{name.Id}").Order(StringComparer.Ordinal)
            .Concat(isDoubtful ? [CheckReports.Doubt] : []));

    private static Suspects Read(Value value) =>
    [
        .. value.ToString().Split('\n').Select(static line => line.Split('/')).Where(static parts => parts.Length == 2)
            .Select(static parts => (parts[0], parts[1])),
    ];

    private async Task JoinAsync(CancellationToken cancellationToken)
    {
        var registration = await _group.JoinAsync(member, string.Empty, cancellationToken: cancellationToken).ConfigureAwait(false);
        await using var disposal = registration.ConfigureAwait(false);
        _reported = default;
        Volatile.Write(ref _registration, registration);
        try
        {
            var members = _current.Clear();
            await foreach (var change in _group.WatchAsync(cancellationToken).ConfigureAwait(false))
            {
                members = change.Kind == MemberEventKind.Left
                    ? members.Remove(change.Member.Id)
                    : members.SetItem(change.Member.Id, Read(change.Member.Description));
                Volatile.Write(ref _current, members.ContainsKey(member) ? members : members.Clear());
            }
        }
        finally
        {
            Volatile.Write(ref _registration, null);
            Volatile.Write(ref _current, _current.Clear());
        }
    }
}
