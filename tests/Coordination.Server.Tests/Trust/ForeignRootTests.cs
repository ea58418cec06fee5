using Coordination.Server.Trust;

namespace Coordination.Server.Tests.Trust;

public sealed class ForeignRootTests
{
    [Fact]
    public void No_earlier_root_is_foreign_after_any_number_of_rotations()
    {
        var (authority, stranger) = (Authority.Create(), Authority.Create().Root);
        List<byte[]> roots = [];
        for (var rotations = 0; rotations <= Authority.LinksMax + 1; rotations++)
        {
            roots.Add(authority.Root);

            Assert.DoesNotContain(roots, authority.IsForeign);
            Assert.Equal(rotations <= Authority.LinksMax, authority.IsForeign(stranger));
            authority = authority.BeginRotation().EndRotation();
        }
    }
}
