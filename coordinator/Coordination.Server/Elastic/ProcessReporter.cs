using System.Text;

namespace Coordination.Server.Elastic;

/// <summary>Sends the state of this process to all members. Belongs to one caller.</summary>
/// <param name="members">The members.</param>
/// <param name="address">The peer URL of this process.</param>
/// <param name="place">Its zone and machine.</param>
internal sealed class ProcessReporter(RemoteMembers members, string address, ProcessPlace place)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>Sends a report. If no leader answers, searches for the members of the next report.</summary>
    /// <returns>The answer of the leader, or null.</returns>
    public async Task<ReportAnswer?> SendAsync(ProcessState state, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        var report = Encoding.UTF8.GetBytes($"{state} {address}");
        var answers = await Task.WhenAll(members.Known.Select(member => SendAsync(member, report, limit.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        var answer = answers.OfType<ReportAnswer>().FirstOrDefault();
        if (answer is not null)
        {
            members.Known = answer.Members;
        }
        else if (state != ProcessState.Stopped)
        {
            await members.SearchAsync(cancellationToken);
        }

        return answer;
    }

    private async Task<ReportAnswer?> SendAsync(string member, byte[] report, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await members.PostAsync(
                member, ElasticEndpoints.ReportPath, report, request => request.Headers.Add(ElasticEndpoints.PlaceHeader, place.ToText()),
                cancellationToken);
            return response.IsSuccessStatusCode ? ReportAnswer.Parse(await response.Content.ReadAsStringAsync(cancellationToken)) : null;
        }
        catch (Exception failure) when (RemoteMembers.IsUnanswered(failure))
        {
            // The member is down. The next report goes to it again.
            return null;
        }
    }
}
