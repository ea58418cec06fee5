using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>
/// Reads nodes. The children of a directory that has expired are still in the store, because the lease of a directory has only its
/// attributes. The next request that finds them removes them. Thread-safe.
/// </summary>
internal sealed class NodeReader(KeyValueClient keys)
{
    private const int PageSize = 1000;

    /// <summary>Reads a node and the directories above it, as far as the user may read them.</summary>
    /// <exception cref="RequestRefusedException">The user may not read the node.</exception>
    public async Task<NodeLookup> FindAsync(string path, ReadOptions options)
    {
        string[] paths = [.. NodePath.ParentsOf(path), path];
        for (var first = 0; first < paths.Length; first++)
        {
            try
            {
                return await FindAsync(paths[first..], options, withChildren: true).ConfigureAwait(false);
            }
            catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
            {
                // The user may read a part of the tree, which begins further down.
            }
        }

        try
        {
            return await FindAsync([path], options, withChildren: false).ConfigureAwait(false);
        }
        catch (RequestRefusedException refusal) when (refusal.Error == CoordinationError.PermissionDenied)
        {
            return await FindByChildrenAsync(path, options).ConfigureAwait(false);
        }
    }

    /// <summary>Reads the children of a directory at a revision.</summary>
    /// <exception cref="CompactedException">The revision was compacted in the meantime.</exception>
    public async Task<List<Node>> ListAsync(string directory, bool isRecursive, ReadOptions options)
    {
        var listing = new NodeListing(directory, isRecursive);
        var range = NodePath.ChildrenOf(directory);
        var start = range.Start;
        while (true)
        {
            var page = await keys.GetRangeAsync(
                KeyRange.Between(start, range.End), new RangeOptions { Limit = PageSize, Read = options }).ConfigureAwait(false);
            foreach (var stored in page.KeyValues)
            {
                listing.Add(stored);
            }

            if (!page.HasMore)
            {
                return listing.Complete();
            }

            start = listing.FindNext(page.KeyValues[^1].Key);
        }
    }

    /// <summary>
    /// Finds a directory for a user who may read everything below it, but not its own keys. That is the meaning of the pattern <c>/a/*</c>.
    /// Without children, the directory is missing for this user.
    /// </summary>
    private async Task<NodeLookup> FindByChildrenAsync(string path, ReadOptions options)
    {
        var first = new RangeOptions { Limit = 1, Read = options with { KeysOnly = true } };
        var found = await keys.GetRangeAsync(NodePath.ChildrenOf(path), first).ConfigureAwait(false);
        return new NodeLookup(found.Revision, [], new StoredNode(path, null, null, found.KeyValues is [var child, ..] ? child : null));
    }

    private async Task<NodeLookup> FindAsync(string[] paths, ReadOptions options, bool withChildren)
    {
        var count = withChildren ? NodeLevel.Operations : 1;
        var read = keys.When().Then([.. paths.SelectMany(part => NodeLevel.Read(part, options)[..count])]);
        while (true)
        {
            var result = await read.CommitAsync().ConfigureAwait(false);
            OperationResult[] results = [.. result.Results];
            StoredNode[] nodes = [.. paths.Select((part, index) => NodeLevel.Create(part, results.AsSpan(count * index, count)))];
            if (nodes.FirstOrDefault(static node => node.HasExpired) is not { } expired)
            {
                return new NodeLookup(result.Revision, nodes[..^1], nodes[^1]);
            }

            await RemoveChildrenAsync(expired.Path).ConfigureAwait(false);
        }
    }

    /// <summary>Removes the remaining keys of an expired directory, unless the directory was created again.</summary>
    private Task<TransactionResult> RemoveChildrenAsync(string directory) =>
        keys.When(Condition.Missing(NodePath.AttributesOf(directory)), Condition.Exists(NodePath.MarkOf(directory)))
            .Then(Operation.Delete(NodePath.MarkOf(directory)), Operation.DeleteRange(NodePath.ChildrenOf(directory)))
            .CommitAsync();
}
