using Coordination.Ctl.Applications;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Tests.Applications;

public sealed class BudgetChangesTests
{
    [Theory]
    [InlineData("leases=0", 0L)]
    [InlineData(" Leases = 500\r", 500L)]
    [InlineData("bytes=64MiB", 67_108_864L)]
    [InlineData("bytes=64 mb", 64_000_000L)]
    [InlineData("bytes=1.5Gi", 1_610_612_736L)]
    [InlineData("history=100B", 100L)]
    [InlineData("watches=Unlimited", null)]
    public void A_limit_is_read_as_people_type_it(string word, long? limit) =>
        Assert.Equal(limit, BudgetChanges.Parse([word]).Single().Value);

    [Theory]
    [InlineData("leases", "write NAME=LIMIT with one of leases, bytes")]
    [InlineData("lease=5", "write NAME=LIMIT")]
    [InlineData("leases=-1", "a whole number")]
    [InlineData("leases=10.000", "a whole number")]
    [InlineData("leases=5MiB", "a whole number")]
    [InlineData("bytes=", "a size such as 64MiB")]
    [InlineData("bytes=9999999999TiB", "a size such as 64MiB")]
    public void An_invalid_budget_says_what_to_write(string word, string advice) =>
        Assert.Contains(advice, Assert.Throws<CommandException>(() => BudgetChanges.Parse([word])).Message, StringComparison.Ordinal);

    [Fact]
    public void Later_words_take_precedence() =>
        Assert.Equal([5, null, null, null, null, null], BudgetChanges.Parse(["defaults", "unlimited", "leases=5"]).Values);

    [Theory]
    [InlineData(57, 14, 19, 230)]
    [InlineData(2048, 64, 128, 1_000)]
    public void The_defaults_fit_into_small_members(long capacity, long bytes, long history, long streams) =>
        Assert.Equal([10_000, bytes << 20, history << 20, streams, 10_000, 100], BudgetChanges.Parse(["defaults"], capacity << 20).Values);
}
