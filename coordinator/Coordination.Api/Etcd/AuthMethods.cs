using Coordination.Api.Calls;
using Coordination.Api.Locking;
using Coordination.Protocol.Etcd;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Etcd;

/// <summary>The Auth service's methods by their names in the protocol.</summary>
internal sealed class AuthMethods(AuthService service, UserService users, RoleService roles, SessionSocketEndpoint sockets, CallSetup calls)
    : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.Auth, context, calls);
        methods.Unary("AuthEnable", AuthEnableRequest.Parser, AuthEnableResponse.Parser, service.EnableAsync);
        methods.Unary("AuthDisable", AuthDisableRequest.Parser, AuthDisableResponse.Parser, service.DisableAsync);
        methods.Unary("AuthStatus", AuthStatusRequest.Parser, AuthStatusResponse.Parser, service.StatusAsync);
        sockets.SignIn = methods.SignIn("Authenticate", AuthenticateRequest.Parser, AuthenticateResponse.Parser, service.AuthenticateAsync);
        BindUsers(methods);
        BindRoles(methods);
    }

    private void BindUsers(MethodBinder methods)
    {
        methods.Unary("UserAdd", AuthUserAddRequest.Parser, AuthUserAddResponse.Parser, users.AddAsync);
        methods.Unary("UserGet", AuthUserGetRequest.Parser, AuthUserGetResponse.Parser, users.GetAsync);
        methods.Unary("UserList", AuthUserListRequest.Parser, AuthUserListResponse.Parser, users.ListAsync);
        methods.Unary("UserDelete", AuthUserDeleteRequest.Parser, AuthUserDeleteResponse.Parser, users.DeleteAsync);
        methods.Unary(
            "UserChangePassword", AuthUserChangePasswordRequest.Parser, AuthUserChangePasswordResponse.Parser, users.ChangePasswordAsync);
        methods.Unary("UserGrantRole", AuthUserGrantRoleRequest.Parser, AuthUserGrantRoleResponse.Parser, users.GrantRoleAsync);
        methods.Unary("UserRevokeRole", AuthUserRevokeRoleRequest.Parser, AuthUserRevokeRoleResponse.Parser, users.RevokeRoleAsync);
    }

    private void BindRoles(MethodBinder methods)
    {
        methods.Unary("RoleAdd", AuthRoleAddRequest.Parser, AuthRoleAddResponse.Parser, roles.AddAsync);
        methods.Unary("RoleGet", AuthRoleGetRequest.Parser, AuthRoleGetResponse.Parser, roles.GetAsync);
        methods.Unary("RoleList", AuthRoleListRequest.Parser, AuthRoleListResponse.Parser, roles.ListAsync);
        methods.Unary("RoleDelete", AuthRoleDeleteRequest.Parser, AuthRoleDeleteResponse.Parser, roles.DeleteAsync);
        methods.Unary(
            "RoleGrantPermission", AuthRoleGrantPermissionRequest.Parser, AuthRoleGrantPermissionResponse.Parser,
            roles.GrantPermissionAsync);
        methods.Unary(
            "RoleRevokePermission", AuthRoleRevokePermissionRequest.Parser, AuthRoleRevokePermissionResponse.Parser,
            roles.RevokePermissionAsync);
    }
}
