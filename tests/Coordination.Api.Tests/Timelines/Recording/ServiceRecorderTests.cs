using System.Text;
using Coordination.Replication.Leases;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Tests.Timelines.Recording;

public sealed class ServiceRecorderTests
{
    private const string Key = "services/shop/a";

    private readonly RecordedReplica _replica = new();

    [Fact]
    public void An_instance_has_its_health_its_drains_and_its_end()
    {
        _replica.Put(Key, """{"address":"10.0.0.9","port":80,"version":2}""", 1, "shop.1");
        _replica.Put(Key, """{"address":"10.0.0.9","port":80,"version":2,"status":"critical","note":"HTTP 503"}""", 1);
        _replica.Put(Key, """{"address":"10.0.0.9","port":80,"version":2,"status":"critical","note":"HTTP 500"}""", 1);
        _replica.Put(Key, """{"address":"10.0.0.9","port":80,"version":2}""", 1);
        _replica.Put($"{Key}/drained", string.Empty, user: "root");
        _replica.Apply(LeaseEndMarks.Expire(1));

        var entries = _replica.Read("services/shop").Entries;

        Assert.Equal(
            ["a: expired: its lease was not renewed", "a: critical: HTTP 503", "a: draining: by root"], _replica.Describe("services/shop"));
        Assert.Equal(("10.0.0.9:80", "2", "shop"), (entries[2].Host, entries[2].Value, entries[2].Application));
        Assert.Equal(("2026-01-31T00:00:03.000Z", "2026-01-31T00:00:05.000Z"), (entries[1].Start, entries[1].End));
        Assert.Equal(entries[2].End, entries[0].End);
    }

    [Fact]
    public void A_new_process_with_the_same_id_and_an_unreadable_value_are_shown()
    {
        _replica.Put(Key, """{"address":"a"}""", 1, "shop.1");
        _replica.Put(Key, """{"address":"a"}""", 2, "shop.1");
        _replica.Apply(new PutCommand(new PutOperation(Encoding.UTF8.GetBytes(Key), new byte[] { 0xFF, 0x7B }, 2)));
        _replica.Delete(Key, "root");

        var entries = _replica.Read("services/shop").Entries;

        Assert.Equal(["critical", "replaced", "registered"], entries.Select(static entry => entry.Kind));
        Assert.Equal("removed by root", entries[2].Description);
    }

    [Fact]
    public void Each_step_of_a_rollout_is_recorded_once()
    {
        foreach (var state in new[] { """ "running" """, """ "running","changed":"x" """, """ "aborted","reason":"No." """ })
        {
            _replica.Put("services-rollouts/shop", $$$"""
                {"id":"7f","from":"1","to":"2","state":{{{state}}},"step":0,
                 "settings":{"steps":[5,25],"stepSeconds":60,"requests":200,"errorMargin":0.1,"latencyMargin":50}}
                """);
        }

        Assert.Equal(
            [": rollout: 5% for version 2 instead of 1", ": rollout: aborted, from version 1 to 2. No."],
            _replica.Describe("services/shop"));
    }
}
