namespace Coordination.Consul.Tests;

public sealed class FilterTests
{
    private static readonly JsonNode Entry = JsonNode.Parse("""
        {"Service":{"Service":"notes","Port":80,"Tags":["blue","v1.2"],"Meta":{"env":"qa","a b":"\""}},
         "Checks":[{"Status":"passing","Notes":""},{"Status":"warning","Notes":""}]}
        """)!;

    [Theory]
    [InlineData("", true)]
    [InlineData("\"blue\" in Service.Tags and Service.Meta.env == \"qa\"", true)]
    [InlineData("v1.2 in Service.Tags", true)]
    [InlineData("`blu` in Service.Tags", false)]
    [InlineData("red not in Service.Tags", true)]
    [InlineData("notes in Service.Service", true)]
    [InlineData("Service.Tags contains blue and Service.Meta not contains zone", true)]
    [InlineData("Service.Meta[\"a b\"] == \"\\\"\"", true)]
    [InlineData("Service.Meta.zone == a", false)]
    [InlineData("Service.Meta.zone != a", true)]
    [InlineData("Service.Port==80", true)]
    [InlineData("Service.Tags is not empty and Checks.Notes is empty", true)]
    [InlineData("Checks.Status == warning", true)]
    [InlineData("Service.Service matches `^no.+s$` and Service.Service not matches \"x\"", true)]
    [InlineData("Service.Port == 80 or Service.Port == 1 and Service.Port == 2", true)]
    [InlineData("(Service.Port == 80 or Service.Port == 1) and Service.Port == 2", false)]
    [InlineData("not (Service.Port == 80)", false)]
    public void An_expression_selects_entries(string filter, bool isSelected) => Assert.Equal(isSelected, Filter.Parse(filter)(Entry));

    [Theory]
    [InlineData("Service.Port")]
    [InlineData("Service.Port == \"80")]
    [InlineData("(Service.Port == 80")]
    [InlineData("Service.Port == 80 Service")]
    [InlineData("Service.Port is 80")]
    [InlineData("Service.Colour == red")]
    [InlineData("Service.Service matches `(`")]
    [InlineData("Service.Service matches `(a{1000}){1000}`")]
    public void A_mistake_is_refused(string filter) =>
        Assert.Equal(400, Assert.Throws<ConsulException>(() => Filter.Parse(filter)(Entry)).Status);

    [Theory]
    [InlineData("Service.Port == 80", 0)]
    [InlineData("Service.Service matches a or Service.Service not matches b", 2)]
    public void Each_pattern_reserves_its_memory(string filter, int patterns)
    {
        var reservedBytes = 0L;

        Filter.Parse(filter, bytes => reservedBytes += bytes);

        Assert.Equal(patterns * (200L << 10), reservedBytes);
    }
}
