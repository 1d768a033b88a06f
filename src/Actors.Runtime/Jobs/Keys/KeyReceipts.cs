using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Makes an enqueue under a key idempotent. A late repeat would add a run, or bring back an input that was replaced.</summary>
internal static class KeyReceipts
{
    private const string Created = """{"created":true}""";

    /// <summary>Commits the decision with a receipt. The reply to a repeat has the job as it is now, and has not written.</summary>
    internal static async Task<MachineReply> ExecuteOnceAsync(
        SagaCommitter committer, EnqueueByKey request, Func<DecisionContext, SagaDecision> decide)
    {
        var identity = new RequestIdentity<MachineReply>(
            RequestIdentity.HashOf($"enqueue/{request.RequestId}", body: null).ToString("N"),
            RequestIdentity.HashOf("enqueue", request.Start.Input, omitsNulls: true),
            request.Retention,
            Write: reply => reply.Created ? Created : "{}",
            Read: receipt => new MachineReply(default, SagaAction.None.Instance) { Created = receipt.Reply == Created });
        try
        {
            var reply = await committer.CommitAsync(decide, identity);
            if (reply.HasWritten || reply.Refusal is not null) return reply;
            return reply with { Image = await committer.ReadAsync() };
        }
        catch (RequestIdReusedException)
        {
            var detail = $"The request id '{request.RequestId}' was already used with another input for this key. Use a new id.";
            return SagaDecisions.Refuse(committer.Image, new Refusal(ActorsErrorCode.RequestIdReused, detail)).Reply;
        }
    }
}
