namespace Coordination.Ctl.Tests.Backups.Places;

/// <summary>Roles and Object Lock, with an <see cref="AwsServer"/>.</summary>
public sealed class AwsTests : IAsyncDisposable
{
    private readonly AwsServer _aws = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("aws-");

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Configuration => Path.Combine(_folder.FullName, "config");

    private string Token => Path.Combine(_folder.FullName, "token");

    private string[] WebIdentity => [$"AWS_ROLE_ARN={AwsServer.Role}", $"AWS_WEB_IDENTITY_TOKEN_FILE={Token}"];

    [Fact]
    public async Task Pod_with_a_web_identity_saves_to_a_bucket_with_object_lock()
    {
        await File.WriteAllTextAsync(Token, AwsServer.WebIdentity, Cancelled);
        await using var site = await BackupSite.Start();
        site.Variables.AddRange([.. _aws.VariablesFor(Configuration), .. WebIdentity]);
        site.Flags.Add($"--s3-endpoint={_aws.Url}");
        site.Place = "s3://backups";

        // The snapshot is uploaded in two parts, and its description as a whole.
        for (var number = 0; number < 16; number++)
        {
            await site.Put($"large/{number}", new string((char)('a' + number), 1 << 20));
        }

        Assert.Contains("was restored and compared", await site.Run("save"));
        Assert.Equal(2, _aws.PartCount);
    }

    [Fact]
    public async Task Profile_assumes_its_role_with_the_key_of_its_source()
    {
        await File.WriteAllLinesAsync(
            Configuration,
            [
                "[profile backups]", $"role_arn = {AwsServer.Role}", "source_profile = source",
                "[profile source]", $"aws_access_key_id = {AwsServer.SourceKey}", "aws_secret_access_key = secret",
            ],
            Cancelled);

        var run = await List("AWS_PROFILE=backups");

        Assert.True(run.ExitCode == 0, run.Errors);
    }

    [Fact]
    public async Task Missing_web_identity_is_explained()
    {
        var run = await List([.. WebIdentity, "AWS_MAX_ATTEMPTS=1"]);

        Assert.StartsWith("Error: Cannot list s3://backups/", run.Errors);
    }

    public async ValueTask DisposeAsync()
    {
        await _aws.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private Task<ProgramRun> List(params string[] variables) => ProgramRun.Of(
        "env",
        [.. _aws.VariablesFor(Configuration), .. variables, CtlProgram.Path, "backup", "list", "s3://backups", $"--s3-endpoint={_aws.Url}"],
        TimeSpan.FromSeconds(90), Cancelled);
}
