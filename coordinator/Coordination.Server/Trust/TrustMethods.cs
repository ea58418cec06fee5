using Coordination.Api.Access;
using Coordination.Api.Calls;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Server.Trust;

/// <summary>The Trust service's methods by their names in the protocol. They have no HTTP routes.</summary>
internal sealed class TrustMethods(TrustService service, JoinService joins, ProxyJoinService proxies, CallSetup calls) : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Trust, context, calls);
        methods.Unary("CreateJoinToken", CreateJoinTokenRequest.Parser, CreateJoinTokenResponse.Parser, service.CreateTokenAsync);
        methods.Unary("ListJoinTokens", ListJoinTokensRequest.Parser, ListJoinTokensResponse.Parser, service.ListTokensAsync);
        methods.Unary("RevokeJoinToken", RevokeJoinTokenRequest.Parser, RevokeJoinTokenResponse.Parser, service.RevokeTokenAsync);
        methods.Unary("RotateAuthority", RotateAuthorityRequest.Parser, RotateAuthorityResponse.Parser, service.RotateAsync);
        methods.Unary(
            "GetAuthority", GetAuthorityRequest.Parser, GetAuthorityResponse.Parser, MethodAccess.User, service.GetAuthorityAsync);
        methods.Unary("ExportAuthority", ExportAuthorityRequest.Parser, ExportAuthorityResponse.Parser, service.ExportAsync);
        methods.Unary("SetClusterAddress", SetClusterAddressRequest.Parser, SetClusterAddressResponse.Parser, service.SetAddressAsync);
        methods.Unary("ListSettings", ListSettingsRequest.Parser, ListSettingsResponse.Parser, service.ListSettingsAsync);
        methods.SignIn("Join", JoinRequest.Parser, JoinResponse.Parser, joins.JoinAsync);
        methods.SignIn("JoinProxy", JoinProxyRequest.Parser, JoinProxyResponse.Parser, proxies.JoinAsync);
    }
}
