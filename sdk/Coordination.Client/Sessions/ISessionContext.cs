namespace Coordination.Client;

/// <summary>What a <see cref="SessionMachine"/> shares with the other calls of its client. No member blocks or logs.</summary>
internal interface ISessionContext
{
    /// <inheritdoc cref="Authenticator.Current"/>
    CallHeaders? Headers { get; }

    /// <inheritdoc cref="Authenticator.TryForget"/>
    bool TryForget(CallHeaders? rejected);

    /// <inheritdoc cref="Authenticator.Accept"/>
    CallHeaders? Accept(string token);

    /// <summary>Returns all endpoints, the most promising one first.</summary>
    IReadOnlyList<Uri> RankEndpoints();

    /// <summary>Returns the endpoint to which a working session should move; null for none. Called once per tick of the locks.</summary>
    Uri? FindBetterEndpoint(Uri current);
}
