using Grpc.Core;

namespace Coordination.Client;

/// <summary>The headers of calls: the token of the user, and whether the server needs a leader.</summary>
internal sealed class CallHeaders
{
    private CallHeaders(string? token)
    {
        // A server without a leader then fails the request immediately instead of after its own timeout.
        LeaderRequired = new Metadata { { "hasleader", "true" } };
        (Token, Any) = (token, null);
        if (token is not null)
        {
            LeaderRequired.Add(TokenName, token);
            Any = new Metadata { { TokenName, token } };
        }
    }

    /// <summary>Gets the headers of calls without a user.</summary>
    public static CallHeaders Anonymous { get; } = new(token: null);

    /// <summary>Gets the headers of a call that needs a leader.</summary>
    public Metadata LeaderRequired { get; }

    /// <summary>Gets the headers of a call that a member answers from its own state.</summary>
    public Metadata? Any { get; }

    /// <summary>Gets the token; null without a user.</summary>
    public string? Token { get; }

    private static string TokenName => "authorization";

    /// <summary>Returns the headers of calls with a token.</summary>
    /// <param name="token">The token.</param>
    public static CallHeaders Of(string token) => new(token);
}
