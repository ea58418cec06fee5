using System.Text;
using Coordination.Replication.Directories;
using Coordination.Server.Http;

namespace Coordination.Server.Elastic;

/// <summary>
/// Exchanges the id and the address of this member with other members. That needs no majority, and works before the nodes have started.
/// Thread-safe.
/// </summary>
/// <param name="address">The peer URL of this process.</param>
/// <param name="time">The clock by which locations expire.</param>
internal sealed class MemberLocator(string address, TimeProvider time)
{
    /// <summary>The path on the peer port. The request and the response are each a <see cref="MemberLocation"/>.</summary>
    private const string Path = "/processes/locations";

    /// <summary>The path on the peer port that only returns the <see cref="MemberLocation"/> of the process.</summary>
    private const string OwnerPath = "/processes/owner";

    public string Address => address;

    public MemberLocations Locations { get; } = new(time);

    /// <summary>Gets or sets the member that owns the data directory; null for a directory without data.</summary>
    public StoredIdentity? Owner { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public void Map(IEndpointRouteBuilder endpoints)
    {
        endpoints.MapPost(Path, RespondAsync);
        endpoints.MapPost(OwnerPath, RespondAsync);
    }

    /// <summary>Called before a member starts. A copy of a running member would vote in its name, at any address.</summary>
    /// <exception cref="NodeStartException">The member still runs at another address.</exception>
    public async Task CheckNotRunningAsync(RemoteMembers members, StoredIdentity owner, CancellationToken cancellationToken)
    {
        if (await members.PostToAllAsync(OwnerPath, [], FindOriginal, cancellationToken) is [var original, ..])
        {
            throw CloneCheck.Refuse(owner.MemberId, original);
        }

        string? FindOriginal(string answer) =>
            MemberLocation.Parse(answer) is var (member, other) && member == owner.MemberId && other != address ? other : null;
    }

    /// <summary>Exchanges addresses with the members at the known addresses and at the seeds.</summary>
    /// <param name="members">The members.</param>
    /// <param name="member">The member of this process.</param>
    /// <param name="cancellationToken">Cancels the exchange.</param>
    public async Task LocateAsync(RemoteMembers members, ulong member, CancellationToken cancellationToken)
    {
        Locations.Record(member, address);
        var own = Encoding.UTF8.GetBytes(new MemberLocation(member, address).ToText());
        var found = await members.PostToAllAsync(
            Path, own,
            answer =>
            {
                var other = MemberLocation.Parse(answer);
                if (other is not null && other.Member != member)
                {
                    Locations.Record(other.Member, other.Address);
                }

                return other?.Address;
            },
            cancellationToken);
        members.Known = [.. found.Union(members.Known)];
    }

    /// <summary>A member from before a restore can have the id of a restored one, so the incarnations must be equal.</summary>
    private async Task RespondAsync(HttpContext context)
    {
        if (Owner is not { Incarnation: null or { IsPending: false } } owner || !ElasticEndpoints.IsOfCluster(context, owner.ClusterId)
            || ElasticEndpoints.FirstTermOf(context) != (owner.Incarnation?.Term ?? 0))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        using var body = new StreamReader(context.Request.Body);
        var caller = MemberLocation.Parse(await body.ReadToEndAsync(context.RequestAborted));
        if (caller is null && context.Request.Path != OwnerPath)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        if (caller is not null && caller.Member != owner.MemberId)
        {
            Locations.Record(caller.Member, caller.Address);
        }

        await PlainText.WriteAsync(context, new MemberLocation(owner.MemberId, address).ToText());
    }
}
