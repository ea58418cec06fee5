namespace Coordination.Api.V2;

/// <summary>What a key of a node has.</summary>
internal enum NodeKey
{
    Value,
    Attributes,

    /// <summary>The mark that the node is a directory that expires.</summary>
    Mark,
}
