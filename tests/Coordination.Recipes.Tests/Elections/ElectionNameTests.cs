namespace Coordination.Recipes.Tests.Elections;

public sealed class ElectionNameTests
{
    [Theory]
    [InlineData("a", "elections/a", null, null)]
    [InlineData("a/b", "elections/a/b", "a/b", null)]
    [InlineData("elections/a", "elections/a", null, "elections/elections/a")]
    [InlineData("elections/a/b", "elections/a/b", null, "elections/elections/a/b")]
    public void Programs_and_services_share_an_election_and_keep_that_of_earlier_releases(
        string name, string full, string? earlierOfProgram, string? earlierOfService)
    {
        Assert.Equal(new ElectionName(full, earlierOfProgram), ElectionName.OfProgram(name));
        Assert.Equal(new ElectionName(full, earlierOfService), ElectionName.OfService(name));
    }
}
