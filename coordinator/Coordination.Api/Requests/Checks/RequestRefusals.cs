using Coordination.Partitioning.Requests;

namespace Coordination.Api.Requests.Checks;

/// <summary>etcd's refusals of invalid requests. Clients compare the texts letter by letter.</summary>
internal static class RequestRefusals
{
    public static readonly Refusal KeyNotProvided = new(RefusalKind.InvalidArgument, "etcdserver: key is not provided");
    public static readonly Refusal ValueProvided = new(RefusalKind.InvalidArgument, "etcdserver: value is provided");
    public static readonly Refusal LeaseProvided = new(RefusalKind.InvalidArgument, "etcdserver: lease is provided");
    public static readonly Refusal TooManyOperations =
        new(RefusalKind.InvalidArgument, "etcdserver: too many operations in txn request");
    public static readonly Refusal DuplicateKey =
        new(RefusalKind.InvalidArgument, "etcdserver: duplicate key given in txn request");
    public static readonly Refusal InvalidSortOption = new(RefusalKind.InvalidArgument, "etcdserver: invalid sort option");
    public static readonly Refusal RequestTooLarge = new(RefusalKind.InvalidArgument, "etcdserver: request is too large");

    /// <summary>Not one of etcd's, which would run out of memory.</summary>
    public static readonly Refusal ResultTooLarge = new(
        RefusalKind.Unknown, "the write was applied, but this member has no memory for the keys and values that it returns");

    /// <summary>Not one of etcd's, which would stall.</summary>
    public static readonly Refusal TooMuchWork = new(
        RefusalKind.ResourceExhausted,
        "coordination: the request examines too many keys and values; use fewer or smaller ranges, or compact deleted keys");

    /// <summary>Describes a write that returns or copies too many values.</summary>
    public static Refusal DescribeLoad(long bytes, long bytesMax) => new(
        RefusalKind.ResourceExhausted,
        $"the write loads about {bytes} bytes of keys and values, and a member has memory for only {bytesMax} at once: "
        + "use smaller ranges, or read the values with separate requests");

    /// <summary>Describes a write that deletes too many keys at once.</summary>
    public static Refusal DescribeDeletion(long keys, long keysMax) => new(
        RefusalKind.ResourceExhausted,
        $"the request deletes {keys} keys, and a member may have memory for only {keysMax} at once: delete smaller ranges");

    /// <summary>Describes a deletion whose tombstones do not fit on the disk.</summary>
    public static Refusal DescribeTombstones(long bytes) => new(
        RefusalKind.ResourceExhausted,
        $"coordination: the server's disk lacks the {(bytes >> 20) + 1} MiB that this deletion needs for the names of its keys; make the "
        + "disk larger, or delete smaller ranges and compact the history after each");
}
