using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Silo.Partitions;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;

namespace Coordination.Partitioning.Tests.Stores;

public sealed class PartitionCallCodecTests
{
    [Fact]
    public void A_request_is_its_kind_and_its_message()
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k") };
        Assert.Equal([2, .. put.ToByteArray()], PartitionCallCodec.Encode(PartitionCallKind.Put, put));
        Assert.Equal([6, 1, 2], PartitionCallCodec.Encode(PartitionCallKind.LeaseKeys, [1, 2]));
    }

    [Fact]
    public void An_answer_about_a_move_has_these_bytes()
    {
        var progress = new MoveProgress(PartitionPhase.Receiving, 3, "b/"u8.ToArray());
        var bytes = PartitionCallCodec.Answer(progress);
        Assert.Equal("00010300000000000000622F", Convert.ToHexString(bytes));
        Assert.Equivalent(progress, PartitionCallCodec.DecodeProgress(bytes), strict: true);
        Assert.Equal(7, (byte)PartitionCallKind.MoveProgress);
    }

    [Theory]
    [InlineData("00")]
    [InlineData("0009")]
    [InlineData("0001030000000000")]
    public void An_answer_about_a_move_that_makes_no_sense_is_not_read(string hex)
    {
        var bytes = Convert.FromHexString(hex);
        Assert.Throws<FormatException>(() => PartitionCallCodec.DecodeProgress(bytes));
    }

    [Fact]
    public void An_answer_about_a_replica_has_these_bytes()
    {
        var report = new ReplicaReport(3, 0x0102030405060708, 300, 301, IsLearner: true);
        var withSizes = report with { Revision = 7, KeyCount = 8, SizeBytes = 9 };
        var bytes = PartitionCallCodec.Answer(withSizes);
        Assert.Equal("00030807060504030201AC02AD0201070809", Convert.ToHexString(bytes));
        Assert.Equal(withSizes, PartitionCallCodec.DecodeReport(bytes));
        Assert.Equal([.. bytes, 1], PartitionCallCodec.Answer(withSizes with { IsStopping = true }));
        Assert.Equal(withSizes with { IsStopping = true }, PartitionCallCodec.DecodeReport((byte[])[.. bytes, 1]));
        Assert.Equal([.. bytes, 0, 3], PartitionCallCodec.Answer(withSizes with { VoterCount = 3 }));
        Assert.Equal(withSizes with { VoterCount = 3 }, PartitionCallCodec.DecodeReport((byte[])[.. bytes, 0, 3]));
        var withMemory = withSizes with { VoterCount = 3, MemoryBytes = 4, FreeMemoryBytes = 5 };
        Assert.Equal([.. bytes, 0, 3, 4, 5], PartitionCallCodec.Answer(withMemory));
        Assert.Equal(withMemory, PartitionCallCodec.DecodeReport((byte[])[.. bytes, 0, 3, 4, 5]));

        // Earlier releases send no sizes.
        Assert.Equal(report, PartitionCallCodec.DecodeReport(bytes.AsMemory(..^3)));
        Assert.Equal(LeadershipMove.TimedOut, PartitionCallCodec.DecodeMove(PartitionCallCodec.Answer(LeadershipMove.TimedOut)));
        Assert.Equal((9, 10), ((byte)PartitionCallKind.ReplicaReport, (byte)PartitionCallKind.TransferLeadership));
    }

    [Theory]
    [InlineData("00")]
    [InlineData("0004")]
    [InlineData("000000")]
    public void An_answer_about_leadership_that_makes_no_sense_is_not_read(string hex) =>
        Assert.Throws<FormatException>(() => PartitionCallCodec.DecodeMove(Convert.FromHexString(hex)));

    [Fact]
    public void An_answer_comes_back_as_it_was()
    {
        var response = new PutResponse { Header = new ResponseHeader { Revision = 7 } };
        Assert.Equal(response, PartitionCallCodec.Decode(PartitionCallCodec.Answer(response), PutResponse.Parser));
        foreach (var error in Enum.GetValues<ApplyError>())
        {
            var outcome = new CommandOutcome(error, long.MaxValue);
            Assert.Equal(outcome, PartitionCallCodec.DecodeOutcome(PartitionCallCodec.Answer(outcome)));
        }
    }

    [Fact]
    public void A_refusal_comes_back_with_its_code_and_text()
    {
        var answer = PartitionCallCodec.Answer(Refusals.LeaseNotFound);
        var refusal = Assert.Throws<RefusedException>(() => PartitionCallCodec.Decode(answer, PutResponse.Parser));
        Assert.Equal(Refusals.LeaseNotFound, refusal.Refusal);
        Assert.Equal(Refusals.LeaseNotFound, Assert.Throws<RefusedException>(() => PartitionCallCodec.DecodeOutcome(answer)).Refusal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("00")]
    [InlineData("0000000000000000000000")]
    [InlineData("00FFFFFF7F0000000000000000")]
    public void An_outcome_that_makes_no_sense_is_none(string bytes) =>
        Assert.Throws<FormatException>(() => PartitionCallCodec.DecodeOutcome(Convert.FromHexString(bytes)));
}
