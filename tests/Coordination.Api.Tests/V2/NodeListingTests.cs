using System.Text;
using Coordination.Api.V2;
using Coordination.Client;

namespace Coordination.Api.Tests.V2;

public sealed class NodeListingTests
{
    [Fact]
    public void Keys_of_the_v3_api_are_files_in_directories()
    {
        Assert.Equal("/app/(a b/(c)) /top", List(isRecursive: true, File("/app/a"), File("/app/b/c"), File("/top")));
        Assert.Equal("/app/ /top", List(isRecursive: false, File("/app/a"), File("/app/b/c"), File("/top")));
    }

    [Fact]
    public void What_is_below_a_file_or_begins_with_an_underscore_is_left_out() =>
        Assert.Equal("/a /b/(c)", List(isRecursive: true, File("/a"), File("/a/x"), File("/b/_hidden/x"), File("/b/c"), File("/_d")));

    [Fact]
    public void Children_of_an_expired_directory_are_left_out() =>
        Assert.Equal(
            "/kept/(a)",
            List(
                isRecursive: true,
                Mark("/expired"), File("/expired/a"), Attributes("/expired/a"),
                Directory("/kept"), Mark("/kept"), File("/kept/a"), Attributes("/kept/a")));

    [Fact]
    public void Paths_that_the_v2_api_cannot_name_are_left_out() =>
        Assert.Equal("/a", List(isRecursive: true, File("/"), File("//x"), File("/a"), File("/b/")));

    [Fact]
    public void A_key_with_thousands_of_levels_is_left_out() =>
        Assert.Equal("/a", List(isRecursive: false, File("/a"), File(string.Concat(Enumerable.Repeat("/b", 30_000)))));

    private static string List(bool isRecursive, params KeyValue[] keys)
    {
        NodeListing listing = new(NodePath.Root, isRecursive);
        foreach (var key in keys)
        {
            listing.Add(key);
        }

        return string.Join(' ', listing.Complete().Select(node => "/" + Show(node)));
    }

    private static string Show(Node node)
    {
        var name = node.Path[(node.Path.LastIndexOf('/') + 1)..];
        var children = string.Join(' ', node.Children.Select(Show));
        return !node.IsDirectory ? name : children.Length == 0 ? name + "/" : $"{name}/({children})";
    }

    private static KeyValue File(string path) => new(path, "value", 5, 5, 1, LeaseId.None);

    private static KeyValue Attributes(string path) =>
        new(NodePath.AttributesOf(path), Encoding.UTF8.GetBytes("""{"action":"set"}"""), 5, 5, 1, LeaseId.None);

    private static KeyValue Mark(string path) => new(NodePath.MarkOf(path), string.Empty, 5, 5, 1, LeaseId.None);

    private static KeyValue Directory(string path) =>
        new(NodePath.AttributesOf(path), Encoding.UTF8.GetBytes("""{"dir":true}"""), 5, 5, 1, LeaseId.None);
}
