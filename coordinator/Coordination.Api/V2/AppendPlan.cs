using System.Globalization;
using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>
/// Plans what a POST changes: a new node in a directory, named so that names have the order of the requests. Every POST also writes the
/// attributes of the directory, so two at the same time cannot get the same name or the wrong order.
/// </summary>
internal static class AppendPlan
{
    public static NodeChange Create(NodeLookup found, NodeRequest request, LeaseId lease, DateTimeOffset? expires)
    {
        found.CheckParents();
        var directory = found.Target;
        if (directory.IsFile)
        {
            throw found.Refuse(V2Error.NotDirectory(directory.Path));
        }

        var path = NodePath.Join(directory.Path, (found.Index + 1).ToString("D20", CultureInfo.InvariantCulture));
        var known = directory.Exists ? directory.ToNode() : null;
        var parent = new NodeAttributes
        {
            IsDirectory = true,
            CreatedIndex = known?.CreatedIndex ?? 0,
            ModifiedIndex = known?.ModifiedIndex ?? 0,
            Expires = known?.Expires,
            TimeToLive = (long?)directory.TimeToLive?.TotalSeconds,
        };
        var attributes = new NodeAttributes
        {
            IsDirectory = request.IsDirectory,
            Expires = expires,
            TimeToLive = (long?)request.TimeToLive?.TotalSeconds,
            Action = NodeAction.Create,
        };
        var options = new PutOptions { Lease = lease };
        List<Operation> operations =
        [
            .. PutPlan.CreateParents(found),
            Operation.Put(
                NodePath.AttributesOf(directory.Path), parent.Encode(), new PutOptions { KeepLease = directory.Attributes is not null }),
            Operation.Put(NodePath.AttributesOf(path), attributes.Encode(), options),
        ];
        if (!request.IsDirectory)
        {
            operations.Add(Operation.Put(path, request.Value, options));
        }

        var after = new Node(path)
        {
            IsDirectory = request.IsDirectory,
            Value = request.IsDirectory ? null : request.Value,
            Expires = expires,
        };
        operations.AddRange(PutPlan.ChangeMark(after, hasMark: false));
        return new NodeChange(
            [
                .. found.Parents.SelectMany(PutPlan.RemainsDirectory), .. directory.Unchanged,
                Condition.NoneOf(NodePath.NodeOf(path)),
            ],
            operations,
            index => new NodeEvent(NodeAction.Create, after with { ModifiedIndex = index, CreatedIndex = index }, null, index));
    }
}
