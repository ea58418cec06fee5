using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>Something that the owner of a <see cref="SessionMachine"/> must do.</summary>
internal abstract record SessionEffect;

/// <summary>Connect, and send a hello.</summary>
internal sealed record OpenLink(SessionLink Link) : SessionEffect;

/// <summary>Close a link.</summary>
/// <param name="Link">The link.</param>
/// <param name="Failure">The failure of its endpoint; null if the endpoint is not to blame.</param>
internal sealed record CloseLink(SessionLink Link, Status? Failure) : SessionEffect;

/// <summary>Note what a member has reported about its cluster.</summary>
internal sealed record LearnMembers(SessionLink Link, V1.SessionState State) : SessionEffect;

/// <summary>Log that a member has accepted the password.</summary>
internal sealed record ReportSignIn(SessionLink Link) : SessionEffect;

/// <summary>Notify the owner of a lease that has ended.</summary>
internal sealed record ReportLease(KeptLease Lease) : SessionEffect;
