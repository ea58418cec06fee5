namespace Coordination.Api.Tests.Access;

/// <summary>What a caller of a method needs.</summary>
internal enum MethodNeed
{
    /// <summary>Nothing.</summary>
    Nothing,

    /// <summary>To be a user.</summary>
    User,

    /// <summary>A permission for the keys of the request, or the role root.</summary>
    Permission,

    /// <summary>A join token. Users make no difference.</summary>
    JoinToken,
}
