using Coordination.Ctl.Partitioning;
using Google.Protobuf;

namespace Coordination.Ctl.Tests.Partitioning;

public sealed class FolderLoadTests
{
    [Theory]
    [InlineData("", 60, "t/big/", "t/big/1=50", "t/big/2=30", "t/small/1=20")]
    [InlineData("", 60, "t/a", "t/a1/x=20", "t/a2/x=25", "t/b/x=30", "t/c/x=25")]
    [InlineData("", 40, "t/a/ t/b/", "t/a/x=35", "t/b/x=33", "t/c/x=32")]
    [InlineData("", 60, "t/ä/", "t/ä/x=25", "t/ö/x=20", "other=35")]
    [InlineData("", 60, "t/ab", "t/a=40", "t/ab=30", "t/ac=20")]
    [InlineData("", 100, "", "t/a/x=50", "t/b/x=50")]
    [InlineData("", 60, "", "t/a/x=50", "t/a/y=50")]
    [InlineData("", 60, "", "other=100")]
    [InlineData("t/a/", 60, "", "t/a/x=50", "elsewhere=50")]
    public void Largest_groups_of_folders_leave_until_the_rest_fits(string own, long limit, string expected, params string[] keys)
    {
        var (load, total) = LoadOf(keys);

        var chosen = load.Choose(Bytes(own), total, limit);

        Assert.Equal(expected, string.Join(' ', chosen.Select(static share => share.Prefix.ToStringUtf8())));
    }

    [Theory]
    [InlineData(3, "t/a/ t/b/ t/c/", "t/a/x=35", "t/b/x=33", "t/c/x=32")]
    [InlineData(2, "t/a t/b/", "t/a1/x=30", "t/a2/x=25", "t/b/x=40", "other=5")]
    [InlineData(2, "", "t/a/x=35", "t/b/x=33", "t/c/x=32")]
    [InlineData(3, "", "t/a/x=40", "t/b/x=40", "other=20")]
    [InlineData(3, "", "t/a/x=92", "other=8")]
    public void All_writes_leave_partition_0_if_one_prefix_for_each_set_is_enough(int sets, string expected, params string[] keys)
    {
        var (load, total) = LoadOf(keys);

        var chosen = load.ChooseAll(total, sets);

        Assert.Equal(expected, string.Join(' ', chosen.Select(static share => share.Prefix.ToStringUtf8())));
    }

    [Fact]
    public void No_prefix_separates_a_folder_or_overlaps_another_and_each_has_its_true_amount()
    {
        var random = new Random(1);
        var divided = 0;
        for (var round = 0; round < 500; round++)
        {
            (string Key, long Amount)[] keys =
            [
                .. Enumerable.Range(0, random.Next(1, 60))
                    .Select(_ => ($"t/{random.GetString("abäö/", random.Next(7))}", random.NextInt64(1, 100))),
            ];
            var load = new FolderLoad(Bytes("t/"));
            Array.ForEach(keys, key => load.Add(Bytes(key.Key), key.Amount));
            var total = keys.Sum(static key => key.Amount);

            var chosen = load.Choose(ByteString.Empty, total, random.NextInt64(total));

            divided += Math.Min(1, chosen.Count);
            foreach (var (prefix, amount) in chosen)
            {
                var text = prefix.ToStringUtf8();
                Assert.Matches("^t/[abäö]*/?$", text);
                Assert.Equal(keys.Where(key => key.Key.StartsWith(text, StringComparison.Ordinal)).Sum(static key => key.Amount), amount);
                Assert.Single(chosen, other => other.Prefix.Span.StartsWith(prefix.Span));
            }
        }

        Assert.InRange(divided, 450, 500);
    }

    private static (FolderLoad Load, long Total) LoadOf(string[] keys)
    {
        var load = new FolderLoad(Bytes("t/"));
        var amounts = keys.Select(static key => key.Split('=')).ToDictionary(static key => key[0], static key => long.Parse(key[1], null));
        foreach (var (key, amount) in amounts)
        {
            load.Add(Bytes(key), amount);
        }

        return (load, amounts.Values.Sum());
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);
}
