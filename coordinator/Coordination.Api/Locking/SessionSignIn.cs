namespace Coordination.Api.Locking;

/// <summary>A request feature: the token for the password in a session's hello. The response to the hello returns it.</summary>
internal sealed record SessionSignIn(string Token);
