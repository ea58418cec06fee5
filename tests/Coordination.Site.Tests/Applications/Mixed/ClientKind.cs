namespace Coordination.Site.Tests.Applications.Mixed;

internal enum ClientKind
{
    DotNet,
    PreviousSdk,
    Node,
    Python,
    Etcdctl,
}
