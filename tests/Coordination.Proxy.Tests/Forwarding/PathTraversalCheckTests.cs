namespace Coordination.Proxy.Tests.Forwarding;

public sealed class PathTraversalCheckTests
{
    [Theory]
    [InlineData("/public/..%2fadmin", "/public/{**rest}", true)]
    [InlineData("/public/a/..%2F..%2Fadmin", "/public/{**rest}", true)]
    [InlineData("/public/..\\admin", "/public/{**rest}", true)]
    [InlineData("/public/..%5cadmin", "/public/{**rest}", true)]
    [InlineData("/public/..;/admin", "/public/{**rest}", true)]
    [InlineData("/a/b/..%2fc", "/a/b/{**rest}", true)]
    [InlineData("/..%2fetc", "/{**rest}", true)]
    [InlineData("/public/a/..%2fb", "/public/{**rest}", false)]
    [InlineData("/public/a..b/v1..v2", "/public/{**rest}", false)]
    [InlineData("/a/..%2fb", "/{**rest}", false)]
    [InlineData("/a/..%2fb", null, false)]
    public void A_path_must_not_leave_its_route_when_an_instance_decodes_it(string path, string? pattern, bool isLeft) =>
        Assert.Equal(isLeft, PathTraversal.IsLeft(path, pattern));
}
