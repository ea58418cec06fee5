namespace Coordination.Programs.Tests.Configuration;

/// <summary>The sources of a configuration, with a program that has four settings.</summary>
public sealed class CommandLineReaderTests
{
    private static readonly Setting<string> Name = Create("name", SettingForms.Text, "none");
    private static readonly Setting<int> Size = Create("size", SettingForms.Int32(1, 10), 5);
    private static readonly Setting<bool> Fast = Create("fast", SettingForms.Boolean, false);
    private static readonly Setting<string> Members = Create("members", SettingForms.Text, "", isJoined: true);
    private static readonly SettingTable Table = new("APP_", [Name, Size, Fast, Members]);

    [Theory]
    [InlineData("--name=a --size=2 --fast --members=x", "a 2 True x")]
    [InlineData("-name a -size 2 --fast true --members x --members=y,z", "a 2 True x,y,z")]
    [InlineData("--fast=false --name=a --name=b", "b 5 False ")]
    [InlineData("--fast false --name -b", "-b 5 False ")]
    public void Flags_are_read(string arguments, string expected) => Assert.Equal(expected, Run(arguments.Split(' ')).Options);

    [Theory]
    [InlineData("extra", "'extra' is not a flag")]
    [InlineData("--fast yes", "'yes' is not a flag")]
    [InlineData("--name", "--name needs a value; write --name=VALUE.")]
    [InlineData("--name --fast", "--name needs a value; write --name=VALUE.")]
    [InlineData("--nam=a", "--nam is not a setting; did you mean --name?")]
    [InlineData("--size=11", "--size=11 must be a whole number from 1 to 10.")]
    public void Problems_are_named(string arguments, string message) =>
        Assert.StartsWith(message, Refuse(arguments.Split(' ')), StringComparison.Ordinal);

    [Fact]
    public void Flags_take_precedence_over_variables_and_variables_over_the_file()
    {
        var run = Run(
            ["--size=1"], "size: 7\nname: file\nfast: yes\nmembers: [x, y]",
            new() { ["APP_SIZE"] = "invalid", ["APP_NAME"] = "variable", ["APP_MEMBERS"] = "", ["APP_PORT"] = "80" });

        Assert.Equal("variable 1 True x,y", run.Options);
        Assert.Equal(["The environment variable APP_PORT is not a setting and has no effect."], run.Notices);
    }

    [Fact]
    public void A_file_can_replace_the_others()
    {
        var run = Run(["--size=1"], "name: file", new() { ["APP_NAME"] = "variable" }, fileReplacesOthers: true);

        Assert.Equal("file 5 False ", run.Options);
        Assert.Equal(2, run.Notices.Count);
    }

    [Theory]
    [InlineData("""{ /* a comment */ "name": "a\u002f\/ // b", "size": 2, "fast": true, "members": ["x", "y"], }""")]
    [InlineData("// a comment\n{\n\t\"name\": \"a// // b\", // another\n\t\"size\": 2,\n\t\"fast\": true,\n\t\"members\": \"x,y\"\n}\n")]
    [InlineData("{ name: a// // b, size: 2, fast: on, members: [x, y] }")]
    public void A_file_can_be_json_with_comments(string text) => Assert.Equal("a// // b 2 True x,y", Run([], text).Options);

    [Theory]
    [InlineData("{\n/* 1\n2 */ \"size\": 11 }", "app.conf, line 3: size: 11 must be")]
    [InlineData("nam: a", "app.conf, line 1: nam is not a setting")]
    [InlineData("name: {a: b}", "app.conf, line 1: name must be a single value")]
    [InlineData("{", "app.conf, line 2: this is not YAML")]
    [InlineData("[]", "app.conf must be one list of keys and values")]
    public void Problems_of_a_file_are_named_with_their_line(string text, string message) =>
        Assert.StartsWith(message, Refuse([], text), StringComparison.Ordinal);

    private static Setting<T> Create<T>(string name, SettingForm<T> form, T value, bool isJoined = false) =>
        new(name, form, value) { Group = "All", DefaultText = form.Write(value), Help = "Help.", IsJoined = isJoined };

    private static CommandLineResult<string>.Run Run(
        string[] arguments, string? file = null, Dictionary<string, string>? environment = null, bool fileReplacesOthers = false) =>
        Assert.IsType<CommandLineResult<string>.Run>(Read(arguments, file, environment, fileReplacesOthers));

    private static string Refuse(string[] arguments, string? file = null) =>
        Assert.IsType<CommandLineResult<string>.Refuse>(Read(arguments, file, environment: null, fileReplacesOthers: false)).Message;

    private static CommandLineResult<string> Read(
        string[] arguments, string? file, Dictionary<string, string>? environment, bool fileReplacesOthers)
    {
        var reader = new CommandLineReader<string>(
            Table, static (values, _) => $"{values.Get(Name)} {values.Get(Size)} {values.Get(Fast)} {values.Get(Members)}")
        {
            Help = static () => SettingHelp.Write("A program.", Table),
            Version = static () => "1",
            FileReplacesOthers = fileReplacesOthers,
        };
        return reader.Read(file is null ? arguments : [.. arguments, "--config-file=app.conf"], environment ?? [], _ => file!);
    }
}
