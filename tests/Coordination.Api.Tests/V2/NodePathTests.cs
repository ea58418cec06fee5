using System.Net;
using Coordination.Api.V2;
using Coordination.EmbeddedNodes;

namespace Coordination.Api.Tests.V2;

public sealed class NodePathTests
{
    [Theory]
    [InlineData("/", "/")]
    [InlineData("//a///b/", "/a/b")]
    [InlineData("/a/./b/../c", "/a/c")]
    [InlineData("/../../a", "/a")]
    public void Path_is_cleaned(string path, string clean) => Assert.Equal(clean, NodePath.Clean(path));

    [Fact]
    public void Parents_come_from_the_top_without_the_root()
    {
        Assert.Equal(["/a", "/a/b"], NodePath.ParentsOf("/a/b/c"));
        Assert.Empty(NodePath.ParentsOf("/a"));
        Assert.Empty(NodePath.ParentsOf("/"));
    }

    [Fact]
    public void Siblings_with_the_same_beginning_are_not_below_a_directory()
    {
        Assert.True(NodePath.IsBelow("/a/b", "/a"));
        Assert.True(NodePath.IsBelow("/a", "/"));
        Assert.False(NodePath.IsBelow("/ab", "/a"));
        Assert.False(NodePath.IsBelow("/a", "/a"));
        Assert.False(NodePath.IsBelow("/", "/"));
    }

    [Fact]
    public void Only_parts_below_the_directory_can_be_hidden()
    {
        Assert.True(NodePath.IsHidden("/a/_b/c", "/a"));
        Assert.True(NodePath.IsHidden("/_a", "/"));
        Assert.False(NodePath.IsHidden("/_a/b", "/_a"));
    }

    [Fact]
    public async Task A_request_for_a_path_with_more_than_256_levels_is_refused()
    {
        await using var node = await GuardedNode.StartAsync(static options => options with { HasV2 = true });
        var deepest = string.Concat(Enumerable.Repeat("/a", 256));

        var (status, _, body) = await node.AskAsync("PUT", $"/v2/keys{deepest}/a?value=1", "root:root-secret");

        Assert.False(NodePath.IsTooDeep(deepest));
        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Equal("\"key\" has more than 256 levels", (string?)body!["cause"]);
    }
}
