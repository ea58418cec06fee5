using Coordination.Api.Calls;
using Coordination.Api.Requests.Checks;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Api;

/// <summary>
/// Everything that a call can be refused with: etcd's codes and texts, which clients compare letter by letter. The first ones are also
/// refusals of partitions.
/// </summary>
internal static class EtcdErrors
{
    /// <summary>The beginning of all refusals for a limit of a user, an application or an address.</summary>
    public const string UserLimitBegin = "coordination: the limit ";

    public static readonly Status KeyNotProvided = Of(RequestRefusals.KeyNotProvided);
    public static readonly Status RequestTooLarge = Of(RequestRefusals.RequestTooLarge);
    public static readonly Status PermissionDenied = Of(Refusals.PermissionDenied);
    public static readonly Status LeaseNotFound = Of(Refusals.LeaseNotFound);
    public static readonly Status MemberNotFound = Of(MemberRefusals.MemberNotFound);
    public static readonly Status PeerUrlExists = Of(MemberRefusals.PeerUrlExists);
    public static readonly Status NoLeader = Of(Refusals.NoLeader);
    public static readonly Status Stopped = Of(Refusals.Stopped);
    public static readonly Status TimedOut = Of(Refusals.TimedOut);
    public static readonly Status TooManyRequests = Of(Refusals.TooManyRequests);
    public static readonly Status Unexpected = Of(Refusals.Unexpected);
    public static readonly Status NoReplica = Of(Refusals.NoReplica);
    public static readonly Status DiskFull = Of(Refusals.DiskFull);

    /// <summary>Not one of etcd's, which has no partitions.</summary>
    public static readonly Status NoSpaceForSnapshot = new(
        StatusCode.ResourceExhausted,
        "coordination: this member's disk has no space for the snapshot's temporary copy of the partitions; use another member, or make "
        + "the disk larger");

    public static readonly Status WrongDowngradeVersionFormat =
        new(StatusCode.InvalidArgument, "etcdserver: wrong downgrade target version format");
    public static readonly Status InvalidDowngradeVersion =
        new(StatusCode.InvalidArgument, "etcdserver: invalid downgrade target version");
    public static readonly Status UserNameEmpty = new(StatusCode.InvalidArgument, "etcdserver: user name is empty");
    public static readonly Status RoleNameEmpty = new(StatusCode.InvalidArgument, "etcdserver: role name is empty");
    public static readonly Status PermissionNotGiven = new(StatusCode.InvalidArgument, "etcdserver: permission not given");
    public static readonly Status AuthFailed =
        new(StatusCode.InvalidArgument, "etcdserver: authentication failed, invalid user ID or password");
    public static readonly Status NoPasswordUser =
        new(StatusCode.Unknown, "auth: authentication failed, password was given for no password user");
    public static readonly Status InvalidAuthManagement = new(StatusCode.InvalidArgument, "etcdserver: invalid auth management");
    public static readonly Status AuthRevisionOld = new(StatusCode.InvalidArgument, "etcdserver: revision of auth store is old");
    public static readonly Status InvalidAuthToken = new(StatusCode.Unauthenticated, "etcdserver: invalid auth token");
    public static readonly Status NoSigningKey = new(StatusCode.Unknown, "auth: token signing attempted with verify-only key");

    public static readonly Status LeaseTtlTooLarge = new(StatusCode.OutOfRange, "etcdserver: too large lease TTL");

    public static readonly Status UnknownHealthService = new(StatusCode.NotFound, "unknown service");

    public static readonly Status Canceled = new(StatusCode.Cancelled, "etcdserver: request canceled");

    public static readonly Status NotLeader = new(StatusCode.FailedPrecondition, "etcdserver: not leader");
    public static readonly Status BadLeaderTransferee =
        new(StatusCode.FailedPrecondition, "etcdserver: bad leader transferee");
    public static readonly Status NoDowngrade =
        new(StatusCode.FailedPrecondition, "etcdserver: no inflight downgrade job");
    public static readonly Status DowngradeInProcess =
        new(StatusCode.FailedPrecondition, "etcdserver: cluster has a downgrade job in progress");
    public static readonly Status AuthNotEnabled = new(StatusCode.FailedPrecondition, "etcdserver: authentication is not enabled");
    public static readonly Status RootUserNotExist = new(StatusCode.FailedPrecondition, "etcdserver: root user does not exist");
    public static readonly Status RootRoleNotExist =
        new(StatusCode.FailedPrecondition, "etcdserver: root user does not have root role");
    public static readonly Status UserExists = new(StatusCode.FailedPrecondition, "etcdserver: user name already exists");
    public static readonly Status UserNotFound = new(StatusCode.FailedPrecondition, "etcdserver: user name not found");
    public static readonly Status RoleExists = new(StatusCode.FailedPrecondition, "etcdserver: role name already exists");
    public static readonly Status RoleNotFound = new(StatusCode.FailedPrecondition, "etcdserver: role name not found");
    public static readonly Status RoleNotGranted = new(StatusCode.FailedPrecondition, "etcdserver: role is not granted to the user");
    public static readonly Status PermissionNotGranted =
        new(StatusCode.FailedPrecondition, "etcdserver: permission is not granted to the role");

    public static readonly Status MemberUrlsInvalid = new(StatusCode.InvalidArgument, "etcdserver: given member URLs are invalid");
    public static readonly Status MemberNotLearner =
        new(StatusCode.FailedPrecondition, "etcdserver: can only promote a learner member");
    public static readonly Status LearnerNotReady =
        new(StatusCode.FailedPrecondition, "etcdserver: can only promote a learner member which is in sync with leader");

    public static readonly Status LeaderTransferTimedOut =
        new(StatusCode.Unavailable, "etcdserver: request timed out, leader transfer took too long");

    public static readonly Status UnknownMethod = new(StatusCode.Unknown, "etcdserver: unknown method");

    public static readonly Status SessionExpired = new(StatusCode.Unknown, "mutex: session is expired");
    public static readonly Status LeaderNotProvided = new(StatusCode.Unknown, "\"leader\" field must be provided");
    public static readonly Status NoElectedLeader = new(StatusCode.Unknown, "election: no leader");
    public static readonly Status NotElected = new(StatusCode.Unknown, "election: not leader");

    /// <summary>Not one of etcd's: HTTP Basic with a wrong name or password.</summary>
    public static readonly Status InvalidCredentials = new(StatusCode.Unauthenticated, AuthFailed.Detail);

    /// <summary>Not one of etcd's: a request without a user to the HTTP API.</summary>
    public static readonly Status UserNeeded =
        new(StatusCode.Unauthenticated, "coordination: this needs a user; send a name and password, or a token");

    /// <summary>Not one of etcd's: too many clients at one address guess passwords at the same time.</summary>
    public static readonly Status TooManySignIns = new(
        StatusCode.ResourceExhausted, UserLimitBegin + "of failed sign-ins from this address is reached; retry in some seconds");

    /// <summary>
    /// Not one of etcd's, whose streams outlive their permissions. Clients reconnect after this code, and resume the watches that they may
    /// still have.
    /// </summary>
    public static readonly Status AccessWithdrawn = new(
        StatusCode.Unavailable, "coordination: the user of this stream was deleted, has a new password, or lost a permission; reconnect");

    /// <summary>Not one of etcd's, which has no applications.</summary>
    public static Status Evicted(string application) => new(
        StatusCode.PermissionDenied,
        $"coordination: the application '{application}' is evicted; an administrator ends that with 'coordctl app admit {application}'");

    /// <summary>Not one of etcd's, which stores names of any length.</summary>
    public static Status NameTooLong(int bytesMax) =>
        new(StatusCode.InvalidArgument, $"coordination: the names of users and roles have at most {bytesMax} bytes");

    /// <summary>Not one of etcd's: bcrypt ignores the rest, so a password with another ending would sign in, too.</summary>
    public static Status PasswordTooLong(int bytesMax) =>
        new(StatusCode.InvalidArgument, $"coordination: passwords have at most {bytesMax} bytes in UTF-8; choose a shorter one");

    /// <summary>Not one of etcd's: a request at a witness.</summary>
    public static Status IsWitness(StatusCode code, string endpoints) => new(
        code,
        $"coordination: this member is a witness and has no data; use the endpoints of the other members: {endpoints}");

    /// <summary>Not one of etcd's, which has no partitions: a removal that takes longer than a request can.</summary>
    public static Status StillDraining(IEnumerable<uint> partitions) => new(
        StatusCode.Unavailable,
        "coordination: the member is removed as soon as it has given away its replicas of partitions "
        + $"{string.Join(", ", partitions)}; that takes longer than a request can, and continues");

    /// <summary>Not one of etcd's, which has no partitions: a snapshot that would lack the keys of one.</summary>
    public static Status NoReplicaForSnapshot(uint partition) => new(
        StatusCode.Unavailable,
        $"coordination: no replica of partition {partition} responds, so the snapshot would lack its keys; start a member that has one");

    /// <summary>Not one of etcd's, which has no partitions: a snapshot while keys move from one to another.</summary>
    public static Status KeysMove(uint partition) => new(
        StatusCode.Unavailable,
        $"coordination: partition {partition} is being created or dropped, and the snapshot could lack keys that move; retry later");

    /// <summary>The error of a defragmentation that found no space: as in etcd, the text of what went wrong.</summary>
    public static Status CannotDefragment(string reason) => new(
        StatusCode.Unknown, $"etcdserver: the defragmentation is incomplete; nothing is lost: {reason}");

    /// <summary>Returns the status of a refusal.</summary>
    public static Status Of(Refusal refusal) => new((StatusCode)refusal.Kind, refusal.Text);

    /// <summary>The error of a request beyond a limit for each user. Not one of etcd's, which has none.</summary>
    /// <param name="setting">The name of the setting.</param>
    /// <param name="limit">The limit.</param>
    public static Status UserLimit(string setting, long limit) =>
        new(StatusCode.ResourceExhausted, $"{UserLimitBegin}--{setting}={limit} of this user is reached; retry later");

    /// <summary>Whether a request was refused because of a limit for its user or address.</summary>
    public static bool IsUserLimit(Status refusal) => refusal.Detail.StartsWith(UserLimitBegin, StringComparison.Ordinal);

    /// <summary>Whether this is what a call was refused with.</summary>
    public static bool Is(RpcException refusal, Status status) =>
        refusal.StatusCode == status.StatusCode && refusal.Status.Detail == status.Detail;

    /// <summary>What to throw.</summary>
    public static RpcException Refuse(Status status) => new(status);

    /// <inheritdoc cref="Refuse(Status)"/>
    public static RpcException Refuse(Refusal refusal) =>
        refusal.Cause is { } cause ? new ExplainedException(Of(refusal), cause) : new RpcException(Of(refusal));
}
