using Coordination.Replication.Directories;
using Coordination.Storage.Files;

namespace Coordination.Replication.Tests.Directories;

public sealed class IdentityFileTests : IDisposable
{
    private static readonly StoredIdentity Sample = new(
        0xcdf818194e3a8c32, 0x8e9e05c52164694d,
        [new(17, "n2", []), new(0x8e9e05c52164694d, "node 1\n", ["http://localhost:2380", "http://[::1]:2380"])]);

    private readonly string _folder = Directory.CreateTempSubdirectory("identity-").FullName;

    private string FilePath => Path.Combine(_folder, IdentityFile.FileName);

    [Fact]
    public void What_is_written_is_read()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample);

        var read = IdentityFile.Find(RealFileSystem.Instance, _folder);
        Assert.Equal((Sample.ClusterId, Sample.MemberId), (read!.ClusterId, read.MemberId));
        Assert.Equal(
            Sample.Members.Select(static member => (member.Id, member.Name, string.Join(' ', member.PeerUrls))),
            read.Members.Select(static member => (member.Id, member.Name, string.Join(' ', member.PeerUrls))));
    }

    [Fact]
    public void There_is_none_in_a_new_directory()
    {
        Assert.Null(IdentityFile.Find(RealFileSystem.Instance, _folder));
    }

    [Fact]
    public void Its_text_is_this()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample);

        Assert.Equal(
            """
            coordination data directory, format 2
            cluster-id cdf818194e3a8c32
            member-id 8e9e05c52164694d
            initial-member 0000000000000011 n2
            initial-member 8e9e05c52164694d node%201%0A http%3A%2F%2Flocalhost%3A2380 http%3A%2F%2F%5B%3A%3A1%5D%3A2380
            sha256 cd7dd130db2c91492b955a95d802cce5e27242cb3e9419cc7274ebe98bd6dc7f

            """,
            File.ReadAllText(FilePath));
    }

    [Fact]
    public void Member_that_joined_a_cluster_has_format_3()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample with { HasJoined = true });

        var lines = File.ReadAllLines(FilePath);
        Assert.Equal("coordination data directory, format 3", lines[0]);
        Assert.Equal("joined", lines[3]);
        Assert.True(IdentityFile.Find(RealFileSystem.Instance, _folder)?.HasJoined);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cluster_with_a_witness_has_format_4(bool hasJoined)
    {
        InitialMember[] members = [Sample.Members[0] with { IsWitness = true }, Sample.Self];
        var written = Sample with { HasJoined = hasJoined, Members = members };
        IdentityFile.Write(RealFileSystem.Instance, _folder, written);

        var lines = File.ReadAllLines(FilePath);
        Assert.Equal("coordination data directory, format 4", lines[0]);
        Assert.Equal("initial-witness 0000000000000011 n2", lines[hasJoined ? 4 : 3]);
        var read = IdentityFile.Find(RealFileSystem.Instance, _folder)!;
        Assert.Equal(hasJoined, read.HasJoined);
        Assert.Equal([true, false], read.Members.Select(static member => member.IsWitness));
    }

    [Fact]
    public void The_format_of_members_on_their_own_is_still_read()
    {
        File.WriteAllText(FilePath, """
            coordination data directory, format 1
            cluster-id cdf818194e3a8c32
            member-id 8e9e05c52164694d
            name node%201%0A
            sha256 9a70d90d69bf0c3fccdbbd2be9378972c9b82ad4a918640bd785a44ae70f2eac

            """);

        var identity = IdentityFile.Find(RealFileSystem.Instance, _folder);

        Assert.Equal((0xcdf818194e3a8c32, 0x8e9e05c52164694d), (identity!.ClusterId, identity.MemberId));
        Assert.Equal("node 1\n", identity.Self.Name);
    }

    [Fact]
    public void Every_flipped_bit_is_found()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample);
        var whole = File.ReadAllBytes(FilePath);
        for (var bit = 0; bit < whole.Length * 8; bit++)
        {
            byte[] damaged = [.. whole];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(FilePath, damaged);

            Assert.Throws<DataDirectoryException>(() => IdentityFile.Find(RealFileSystem.Instance, _folder));
        }
    }

    [Fact]
    public void Every_cut_is_found()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample);
        var whole = File.ReadAllBytes(FilePath);
        for (var length = 0; length < whole.Length; length++)
        {
            File.WriteAllBytes(FilePath, whole[..length]);

            Assert.Throws<DataDirectoryException>(() => IdentityFile.Find(RealFileSystem.Instance, _folder));
        }
    }

    [Fact]
    public void Restored_member_has_format_5_with_its_revision()
    {
        IdentityFile.Write(RealFileSystem.Instance, _folder, Sample with { RestoredRevision = 300 });

        Assert.StartsWith(
            """
            coordination data directory, format 5
            cluster-id cdf818194e3a8c32
            member-id 8e9e05c52164694d
            restored-revision 000000000000012c
            initial-member 0000000000000011 n2
            """,
            File.ReadAllText(FilePath), StringComparison.Ordinal);
        var read = IdentityFile.Find(RealFileSystem.Instance, _folder)!;
        Assert.Equal((300, 2, false), (read.RestoredRevision, read.Members.Count, read.HasJoined));
    }

    [Theory]
    [InlineData(false, null, "initial-member ")]
    [InlineData(true, null, "joined")]
    [InlineData(false, 300L, "restored-revision ")]
    public void Member_of_an_incarnation_has_format_6(bool hasJoined, long? revision, string next)
    {
        var incarnation = new Incarnation(0xa1, 0xb2, 0xc3) { Founders = [1, 3], Removed = [15] };
        IdentityFile.Write(
            RealFileSystem.Instance, _folder,
            Sample with { Incarnation = incarnation, HasJoined = hasJoined, RestoredRevision = revision });

        Assert.StartsWith(
            $"""
            coordination data directory, format 6
            cluster-id cdf818194e3a8c32
            member-id 8e9e05c52164694d
            incarnation a1.b2.c3/1.3/f
            {next}
            """,
            File.ReadAllText(FilePath), StringComparison.Ordinal);
        var read = IdentityFile.Find(RealFileSystem.Instance, _folder)!;
        Assert.Equal(("a1.b2.c3/1.3/f", hasJoined, revision), ($"{read.Incarnation}", read.HasJoined, read.RestoredRevision));
    }

    [Theory]
    [InlineData(null, false, "initial-member ")]
    [InlineData(null, true, "joined")]
    [InlineData("a1.1.0//", true, "incarnation a1.1.0//\njoined")]
    public void Member_of_a_finalized_cluster_has_format_7(string? incarnation, bool hasJoined, string next)
    {
        IdentityFile.Write(
            RealFileSystem.Instance, _folder,
            Sample with { Features = 15, Incarnation = Incarnation.Parse(incarnation ?? ""), HasJoined = hasJoined });

        Assert.StartsWith(
            $"""
            coordination data directory, format 7
            cluster-id cdf818194e3a8c32
            member-id 8e9e05c52164694d
            features 000000000000000f
            {next}
            """,
            File.ReadAllText(FilePath), StringComparison.Ordinal);
        var read = IdentityFile.Find(RealFileSystem.Instance, _folder)!;
        Assert.Equal((15UL, incarnation, hasJoined), (read.Features, read.Incarnation?.ToString(), read.HasJoined));
    }

    [Fact]
    public void Another_format_is_refused_with_what_to_do()
    {
        File.WriteAllText(FilePath, "coordination data directory, format 8\nwhatever\n");

        var refusal = Assert.Throws<DataDirectoryException>(() => IdentityFile.Find(RealFileSystem.Instance, _folder));

        Assert.Contains("has format 8, and this version knows formats 1 to 7 only", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
