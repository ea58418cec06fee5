namespace Coordination.Api.Access;

/// <summary>
/// A connection feature: the user of a connection with a verified client certificate. Requests without a token are executed for this user.
/// </summary>
/// <param name="Name">The common name of the certificate; not empty. For a proxy, the name with the hash of its key.</param>
/// <param name="IsSelfSigned">Whether it is a proxy's certificate. Any client can create one, so its user must exist.</param>
internal sealed record CertificateUser(string Name, bool IsSelfSigned = false);
