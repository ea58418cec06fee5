using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Saving;

namespace Coordination.Ctl.Tests.Backups.Saving;

public sealed class RetentionRulesTests
{
    private static readonly DateTime Now = new(2026, 3, 1, 12, 30, 0, DateTimeKind.Utc);
    private static readonly RetentionRules Rules = new(Last: 1, Hourly: 24, Daily: 30, Changes: TimeSpan.FromHours(2));

    [Fact]
    public void Newest_backups_of_24_hours_and_30_days_stay()
    {
        var files = Enumerable.Range(0, 60 * 48).SelectMany(static number => Backup(Now.AddMinutes(-30 * number)));

        var hourly = Enumerable.Range(0, 24).Select(static hours => Now.AddHours(-hours));
        var daily = Enumerable.Range(0, 29).Select(static days => Now.Date.AddDays(-days).AddMinutes(-30));
        Assert.Equal(hourly.Union(daily).Order().SelectMany(Backup), Keep(Rules, files).OrderBy(static file => file.Time));
    }

    [Fact]
    public void Backups_from_before_a_long_pause_stay()
    {
        BackupFile[] files = [.. Backup(Now.AddYears(-2)), .. Backup(Now.AddYears(-1)), .. Backup(Now)];

        Assert.Equal(files, Keep(Rules, files));
    }

    [Fact]
    public void Recent_changes_stay_with_all_files_before_them()
    {
        var old = Backup(Now.AddHours(-4));
        var recent = Backup(Now.AddHours(-3));
        BackupFile[] needed = [.. recent, recent[0].Next(Now.AddMinutes(-170)), recent[0].Next(Now.AddMinutes(-119)), .. Backup(Now)];
        BackupFile[] files = [.. old, old[0].Next(Now.AddMinutes(-190)), .. needed];

        Assert.Equal([.. old, .. needed], Keep(Rules, files));
        Assert.Equal(needed, Keep(Rules with { Hourly = 0, Daily = 0 }, files));
    }

    [Fact]
    public void Unchecked_snapshot_replaces_no_backup_and_is_deleted_after_a_day()
    {
        BackupFile[] kept = [.. Backup(Now.AddMinutes(-61)), BackupFile.Snapshot(Now.AddMinutes(-60), false), .. Backup(Now)];

        Assert.Equal(kept, Keep(Rules, [BackupFile.Snapshot(Now.AddHours(-25), false), .. kept]));
    }

    [Fact]
    public void Backup_without_its_snapshot_replaces_no_backup()
    {
        BackupFile[] kept = [.. Backup(Now.AddDays(-3)), .. Backup(Now)];

        Assert.Equal(kept, Keep(Rules with { Last = 2, Hourly = 0, Daily = 0 }, [BackupFile.Description(Now.AddDays(-2)), .. kept]));
    }

    [Fact]
    public void New_backup_stays_after_the_clock_was_set_back()
    {
        BackupFile[] files = [.. Backup(Now), .. Backup(Now.AddYears(1))];

        Assert.Equal(files, Keep(Rules with { Hourly = 0, Daily = 0 }, files));
    }

    private static BackupFile[] Backup(DateTime time) => [BackupFile.Snapshot(time, isEncrypted: false), BackupFile.Description(time)];

    private static IEnumerable<BackupFile> Keep(RetentionRules rules, IEnumerable<BackupFile> files) =>
        files.Except(rules.FindExpired([.. files], Now));
}
