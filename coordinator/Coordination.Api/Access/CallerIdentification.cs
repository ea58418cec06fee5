using System.Net;
using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Access;

/// <summary>
/// Finds the user of a request: by its name and password or its token, or else by the client certificate of its connection. Thread-safe.
/// </summary>
/// <param name="access">The rules that this member knows.</param>
/// <param name="users">The users of tokens and certificates.</param>
/// <param name="accounts">Record the clients of applications.</param>
/// <param name="confirmUsers">Asks other members whether they are current: <see cref="PartitionStores.ConfirmUsersAsync"/>.</param>
/// <param name="catchUp">Waits until this member has applied all acknowledged changes of users.</param>
internal sealed class CallerIdentification(
    AccessControl access, SignedInUsers users, ApplicationAccounts accounts, Func<ValueTask> confirmUsers, Func<Task> catchUp)
{
    /// <summary>The header of etcd's own clients.</summary>
    public const string TokenHeader = "token";

    private const string Scheme = "Bearer ";

    private static readonly Grpc.Core.Status UnknownProxy = new(
        Grpc.Core.StatusCode.Unauthenticated,
        "coordination: this proxy's user does not exist; start it with --join and a new token from 'coordctl token create --proxy'");

    private readonly Caller _anonymous = new(access, null);

    /// <summary>Finds the user of a request. While access control is disabled, all callers are anonymous.</summary>
    /// <exception cref="Grpc.Core.RpcException">The token is invalid or has expired, or this member's users are outdated.</exception>
    public ValueTask<Caller> IdentifyAsync(IFeatureCollection features)
    {
        var caller = access.MayBeOutdated ? ConfirmAndFindAsync(features) : FindAsync(features);
        var connection = features.Get<ConnectionMemory>();
        var address = access.IsEnabled ? CredentialClients.AddressOf(features) : null;
#pragma warning disable VSTHRD103 // The task is complete.
        return caller.IsCompletedSuccessfully ? new(Mark(caller.Result, connection, address)) : MarkAsync(caller, connection, address);
#pragma warning restore VSTHRD103
    }

    /// <summary>Describes the sender of a request that signs a user in.</summary>
    public Caller Describe(IFeatureCollection features) =>
        new(access, null) { Address = features.Get<IHttpConnectionFeature>()?.RemoteIpAddress };

    /// <summary>Browsers send the certificate of their user also with requests that a page of another site makes.</summary>
    private static bool IsFromOtherSite(IHeaderDictionary headers) =>
        headers.TryGetValue("Sec-Fetch-Site", out var site) && site.ToString() is ("cross-site" or "same-site");

    private async ValueTask<Caller> MarkAsync(ValueTask<Caller> finding, ConnectionMemory? connection, IPAddress? address) =>
        Mark(await finding.ConfigureAwait(false), connection, address);

    private Caller Mark(Caller caller, ConnectionMemory? connection, IPAddress? address)
    {
        accounts.Find(caller.User)?.Clients.OnRequest(caller.User!, address);
        if (connection is { HasCaller: false } && (caller.User is not null || !access.IsEnabled))
        {
            connection.HasCaller = true;
        }

        return caller;
    }

    /// <summary>A lagging member still reaches the others, so a former administrator could act on the cluster through it.</summary>
    private async ValueTask<Caller> ConfirmAndFindAsync(IFeatureCollection features)
    {
        try
        {
            await confirmUsers().ConfigureAwait(false);
        }
        catch (RefusedException refusal)
        {
            throw EtcdErrors.Refuse(refusal.Refusal);
        }

        return await FindAsync(features).ConfigureAwait(false);
    }

    private ValueTask<Caller> FindAsync(IFeatureCollection features)
    {
        if (!access.IsEnabled)
        {
            return new ValueTask<Caller>(_anonymous);
        }

        if (features.Get<BasicUser>() is { } basic)
        {
            return new ValueTask<Caller>(basic.Caller ?? throw EtcdErrors.Refuse(basic.Refusal));
        }

        var headers = features.GetRequiredFeature<IHttpRequestFeature>().Headers;
        if ((headers.TryGetValue(TokenHeader, out var own) ? own : headers.Authorization) is [{ } token, ..])
        {
            return users.FindAsync(token.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? token[Scheme.Length..] : token);
        }

        if (features.Get<CertificateUser>() is not { } certificate || IsFromOtherSite(headers))
        {
            return new ValueTask<Caller>(_anonymous);
        }

        return certificate.IsSelfSigned && access.Rules.FindUser(certificate.Name) is null
            ? FindNewProxyAsync(certificate.Name)
            : new ValueTask<Caller>(users.FindByCertificate(certificate.Name));
    }

    /// <summary>The proxy may have just joined through another member.</summary>
    private async ValueTask<Caller> FindNewProxyAsync(string name)
    {
        await catchUp().ConfigureAwait(false);
        return access.Rules.FindUser(name) is null ? throw EtcdErrors.Refuse(UnknownProxy) : users.FindByCertificate(name);
    }
}
