using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Api.Json;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Network;
using Coordination.Server.Elastic;
using Coordination.Server.Http;
using Coordination.Server.Incarnations;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>
/// The HTTP endpoints of the peer port: etcd's <c>/version</c> and <c>/members</c>, and one for new members that are witnesses.
/// </summary>
internal static class MemberEndpoints
{
    /// <summary>The path of the list of members.</summary>
    public const string Path = "/members";

    /// <summary>The header with the cluster's id.</summary>
    public const string ClusterHeader = "X-Etcd-Cluster-Id";

    /// <summary>The query parameter that asks for a linearizable read of the list.</summary>
    public const string ConfirmParameter = "confirm";

    /// <summary>The header of a list whose linearizable read has succeeded.</summary>
    public const string ConfirmedHeader = "X-Coordination-Confirmed";

    /// <summary>The field of a member that has voted or acknowledged entries, and has not published its client URLs yet.</summary>
    public const string ParticipationField = "hasParticipated";

    /// <summary>Returns the value of <see cref="ClusterHeader"/>.</summary>
    public static string DescribeCluster(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Returns the path at which a new member becomes a witness.</summary>
    public static string WitnessPathOf(ulong member) => string.Create(CultureInfo.InvariantCulture, $"{Path}/{member:x}/witness");

    public static void Map(
        IEndpointRouteBuilder endpoints, ClusterMembers members, Participants participants, WitnessAdmission witnesses,
        LocalIncarnation incarnation, MemberLocator? locator)
    {
        endpoints.MapPut(Path + "/{id}/witness", context => AdmitAsync(context, members, witnesses));
        endpoints.MapGet("/version", context => HttpEndpoints.AnswerVersionAsync(context, members));

        // Escaped, because a header cannot contain an international host name.
        var self = locator is null ? null : Uri.EscapeDataString(new MemberLocation(members.SelfId, locator.Address).ToText());
        endpoints.MapGet(Path, context =>
        {
            context.Response.Headers[MemberLocation.Header] = self;
            return AnswerAsync(context, members, participants, incarnation);
        });
    }

    /// <summary>Answers when the member can start as a witness. A refusal that a retry does not change has the status 409.</summary>
    private static async Task AdmitAsync(HttpContext context, ClusterMembers members, WitnessAdmission witnesses)
    {
        // Only members send this header. Browsers cannot without permission.
        if (context.Request.Headers[ClusterHeader] != DescribeCluster(members.ClusterId))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            await PlainText.WriteAsync(context, $"the header {ClusterHeader} must have the id of this cluster");
            return;
        }

        if (!ulong.TryParse(
            context.Request.RouteValues["id"] as string, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var member))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        try
        {
            await witnesses.AdmitAsync(member, context.RequestAborted);
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        }
        catch (RefusedException refusal)
        {
            context.Response.StatusCode = refusal.Refusal.Kind is RefusalKind.FailedPrecondition or RefusalKind.NotFound
                ? StatusCodes.Status409Conflict
                : StatusCodes.Status503ServiceUnavailable;
            await PlainText.WriteAsync(context, refusal.Message);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The new member repeats its request.
        }
    }

    private static async Task AnswerAsync(
        HttpContext context, ClusterMembers members, Participants participants, LocalIncarnation incarnation)
    {
        if (context.Request.Query.ContainsKey(ConfirmParameter) && await members.TryCatchUpAsync())
        {
            context.Response.Headers[ConfirmedHeader] = "true";
        }

        // In this order, a member that decides right now sends one of the headers. Without both, it would look like an earlier release.
        if (incarnation.Agreement is { } agreement)
        {
            context.Response.Headers[BootstrapVote.Header] = agreement.Vote.ToString();
        }
        else if (incarnation.FindReport() is { } report)
        {
            context.Response.Headers[IncarnationReport.Header] = report.ToString();
        }

        if (!members.IsKnown)
        {
            // An empty list would look like a cluster that has never run.
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        if (MemberClaim.Parse(context.Request.Headers[MemberClaim.Header].ToString()) is { } claim)
        {
            incarnation.Receive(claim, members.All.Select(static member => member.Id).ToHashSet());
        }

        context.Response.ContentType = "application/json";
        context.Response.Headers[ClusterHeader] = DescribeCluster(members.ClusterId);
        await using var json = new Utf8JsonWriter(context.Response.BodyWriter);
        new JsonArray([.. members.All.Select(member => Describe(member, participants))]).WriteTo(json);
    }

    private static JsonObject Describe(ClusterMember member, Participants participants)
    {
        var json = new JsonObject
        {
            ["id"] = member.Id,
            ["peerURLs"] = JsonText.ListOf(member.PeerUrls),
            ["name"] = member.Name,
            ["clientURLs"] = JsonText.ListOf(member.ClientUrls),
        };
        (string Name, bool IsSet)[] flags =
        [
            ("isLearner", member.IsLearner),
            ("isWitness", member.IsWitness),
            (ParticipationField, !member.HasStarted && participants.Contains(member.Id)),
        ];
        foreach (var (name, _) in flags.Where(static flag => flag.IsSet))
        {
            json[name] = true;
        }

        return json;
    }
}
